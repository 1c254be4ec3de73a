/** What an operator has of `ctl`: the status, and commands by their arguments, each with the outcome that it prints. */
import { parseTriggers } from '@understudy/membership';
import {
  type ClusterProblem,
  LadderService,
  type MethodDescriptor,
  ObserverService,
  WhatIfCommand,
  type WhatIfOutcome,
  type WhatIfRequest,
} from '@understudy/protocol';
import { DirectClient } from '../machines/direct-client.js';
import type { Machine } from '../machines/machine.js';
import type { CheckedFleet } from './checked-fleet.js';

type Parsed = readonly [scenario: Partial<WhatIfRequest>, send: () => Promise<unknown>];

export class Terminal {
  /** The commands so far, for the message of a violation. */
  readonly history: string[] = [];

  constructor(readonly checked: CheckedFleet) {}

  async problems(): Promise<ClusterProblem[]> {
    return (await this.call(LadderService.methods.clusterStatus, {})).problems?.items ?? [];
  }

  async forecast(args: readonly string[]): Promise<WhatIfOutcome | undefined> {
    return (await this.call(ObserverService.methods.whatIf, this.parse(args)[0])).outcome;
  }

  /** Rejects if the command fails. A command that made the leader hand over goes to its successor. */
  async run(args: readonly string[]): Promise<void> {
    const { fleet } = this.checked;
    const { leader } = fleet;
    const [, send] = this.parse(args);
    this.history.push(args.join(' '));
    try {
      await send();
    } catch (error) {
      if (fleet.leader === leader || args[2] !== leader?.name) throw error;
      await this.checked.run(500);
      await send();
    }
  }

  private parse(args: readonly string[]): Parsed {
    const { fleet, operator } = this.checked;
    const flag = (name: string) => args.find((arg) => arg.startsWith(`--${name}=`))?.slice(name.length + 3);
    const verbs = ['member', 'policy', 'standby'].includes(args[0] ?? '') ? 2 : 1;
    const words = args.slice(verbs).filter((arg) => !arg.startsWith('--'));
    const [word = '', second] = words;
    const id = this.idOf(word);
    const on = (type: string, more: Partial<WhatIfCommand> = {}) => ({
      command: WhatIfCommand.create({ type, machine: id.toString(16), ...more }),
    });
    const addressOf = ({ config }: Machine) => ({ peerUrls: [...config.advertisePeerUrls], zone: config.zone });
    switch (args.slice(0, verbs).join(' ')) {
      case 'member add': {
        const machine = fleet.at(flag('peer-urls') ?? '') ?? fleet.machine(word);
        const [role, promote = ''] = [args.includes('--learner') ? 'learner' : 'join', flag('promote')] as const;
        const triggers = parseTriggers(promote);
        return [
          on('add', { machine: word, role, promote, ...addressOf(machine) }),
          () => operator.add(machine, { role, addedAs: word, ...(triggers && { promotion: 'auto', triggers }) }),
        ];
      }
      case 'member replace': {
        if (second === undefined) return [on('replace'), () => operator.replaceByStandby(id)];
        const successor = fleet.machine(second);
        return [on('replace', { name: second, ...addressOf(successor) }), () => operator.replace(id, successor)];
      }
      case 'member promote':
        return [on('promote'), () => operator.promote(id)];
      case 'member remove':
        return [on('remove'), () => operator.remove(id)];
      case 'drain':
        if (args.includes('--cancel')) return [on('cancel-drain'), () => operator.cancelDrain(id)];
        return [on('drain'), () => operator.drain(id)];
      case 'policy set': {
        const [name = '', value = ''] = word.split('=');
        return [{ policy: [{ name, value }] }, () => operator.setPolicy(word)];
      }
      case 'pause':
      case 'resume':
        return [{}, () => operator.setPolicy(`paused=${args[0] === 'pause'}`)];
      case 'standby remove':
        return [{}, () => this.removeStandbys(words)];
      default:
        throw new RangeError(`the simulator has no "ctl ${args.join(' ')}"`);
    }
  }

  private async removeStandbys(words: readonly string[]): Promise<void> {
    for (const standby of words) await this.call(LadderService.methods.standbyRemove, { standby });
  }

  private idOf(word: string): number {
    const { fleet } = this.checked;
    const member = fleet.view.members.find(({ peerUrls: [url = ''] }) => fleet.at(url)?.name === word);
    return member?.id ?? Number.parseInt(word, 16);
  }

  private async call<I extends object, O extends object>(
    method: MethodDescriptor<I, O>,
    fields: Partial<I>,
  ): Promise<O> {
    const { fleet } = this.checked;
    const answer = await fleet.done(new DirectClient(fleet, 5_000).call(fleet.leader as Machine, method, fields));
    if (answer === null) throw new Error(`${method.path} fails after: ${this.history.join('; ')}`);
    return answer;
  }
}
