/**
 * The replicated state, which is a list of unique commands, and the invariants on it. All members must build the same
 * list, so the length of a list identifies a state, and linearizability is a comparison of lengths.
 */
import type { LoggedCommand, MemoryState } from '@understudy/cluster';
import { Violation } from '../violation.js';

export class CommandList implements MemoryState<number> {
  commands: string[] = [];

  constructor(
    private readonly history: History,
    private readonly codeVersion: number,
  ) {}

  /** Returns the new length. */
  apply({ data, version = 0 }: LoggedCommand): number {
    const command = Buffer.from(data).toString();
    this.history.applied(command, this.commands.length);
    this.history.usedVersion(command, version, this.codeVersion);
    return this.commands.push(command);
  }

  digest(): string {
    this.history.digests++;
    return this.commands.join();
  }

  serialize(): Uint8Array {
    return Buffer.from(JSON.stringify(this.commands));
  }

  restore(bytes: Uint8Array): void {
    if (this.commands.length > 0) this.history.replacedStates++;
    this.commands = JSON.parse(Buffer.from(bytes).toString());
    for (const [position, command] of this.commands.entries()) this.history.applied(command, position);
  }
}

export class History {
  /** The longest list that any member has had. */
  readonly commands: string[] = [];
  /** The greatest length that a client has been told. observed <= commands.length */
  observed = 0;
  /** How often a snapshot has replaced a list that was not empty. */
  replacedStates = 0;
  digests = 0;
  /** The version of the last command. */
  version = 0;
  private readonly versions = new Map<string, number>();
  /** The machine that has begun the leader's work, by term. */
  private readonly leaders = new Map<number, string>();
  private readonly refused = new Set<string>();

  constructor(private readonly onViolation: (violation: Violation) => void) {}

  applied(command: string, position: number): void {
    const earlier = this.commands[position];
    if (earlier === command) return;
    if (earlier !== undefined)
      this.fail('same-commands', `position ${position} had ${earlier}, and now has ${command}`);
    else if (this.commands.includes(command)) this.fail('applied-once', `${command} is applied again at ${position}`);
    else if (this.refused.has(command)) this.fail('not-applied', `${command} is applied after it was refused`);
    else this.commands.push(command);
  }

  usedVersion(command: string, version: number, codeVersion: number): void {
    const first = this.versions.get(command);
    const what = `${command} is applied with version ${version}`;
    if (version > codeVersion) this.fail('same-rules', `${what} by code of version ${codeVersion}`);
    if (first === undefined) {
      if (version < this.version) this.fail('same-rules', `${what}, after a command with ${this.version}`);
      this.versions.set(command, version);
      this.version = version;
    } else if (version !== first) this.fail('same-rules', `${what}, and was applied with ${first}`);
  }

  beganToLead(machine: string, term: number): void {
    const earlier = this.leaders.get(term);
    if (earlier !== undefined)
      this.fail('unique-terms', `${machine} begins to lead in term ${term}, as ${earlier} did`);
    this.leaders.set(term, machine);
  }

  /** A command is not in the list before it is sent, so the right result also proves the right order. */
  acknowledged(command: string, length: number): void {
    const last = this.commands[length - 1];
    if (last !== command) this.fail('right-result', `${command} got the result ${length}, which is that of ${last}`);
    this.observed = Math.max(this.observed, length);
  }

  reportedNotApplied(command: string, reason: string): void {
    this.refused.add(command);
    if (this.commands.includes(command))
      this.fail('not-applied', `${command} is refused after it was applied: ${reason}`);
  }

  /** `observedBefore` is `observed` at the time when the read was sent. */
  read(machine: string, length: number, observedBefore: number): void {
    if (length < observedBefore)
      this.fail(
        'linearizable',
        `${machine} answers with ${length} commands, after a client has seen ${observedBefore}`,
      );
    this.observed = Math.max(this.observed, length);
  }

  private fail(invariant: string, text: string): void {
    this.onViolation(new Violation(invariant, text));
  }
}
