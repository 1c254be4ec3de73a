import { expect, test } from 'vitest';
import { FileStateMachine } from '../src/index.js';
import { ListDisk, ListMachine, type StateMachineHarness, stateMachineCases } from '../src/testing/index.js';

const command = (index: number) => Buffer.from(`long ${index}`);

async function openFile(directory: string) {
  let text = '';
  const machine = await FileStateMachine.open(
    {
      apply: ({ data }) => (text += Buffer.from(data)),
      serialize: () => Buffer.from(text),
      restore: (bytes) => (text = Buffer.from(bytes).toString()),
    },
    { directory },
  );
  return Object.assign(machine, { text: () => text });
}

function lists(fault: (machine: ListMachine) => Partial<ListMachine> = () => ({})): StateMachineHarness<ListMachine> {
  const disks = new Map<string, ListDisk>();
  const open = (directory: string): ListMachine => {
    const disk = disks.get(directory) ?? new ListDisk();
    disks.set(directory, disk);
    const machine = new ListMachine(disk, setImmediate);
    return Object.assign(machine, fault(machine));
  };
  return { open, command, read: ({ list }) => list };
}

for (const { title, run } of stateMachineCases) {
  test(`in a file: ${title}`, () => run({ open: openFile, command, read: (machine) => machine.text() }));
  test(`in memory: ${title}`, () => run(lists()));
}

test.each<[string, (machine: ListMachine) => Partial<ListMachine>]>([
  ['ignores the configuration', () => ({ applyConfChange: () => {} })],
  ['only pretends to flush', (machine) => ({ flush: (done) => done(null, machine.applied) })],
  ['loses a staged snapshot at a restart', (machine) => ({ close: async () => machine.discardStaged() })],
  ['discards nothing', () => ({ discardStaged: () => {} })],
  [
    'stores commands without their index',
    (machine) => ({
      close: async () => {
        machine.disk.durable = { meta: machine.durable, list: machine.list };
      },
    }),
  ],
])('a state machine that %s fails a case', async (_title, fault) => {
  const outcomes = await Promise.allSettled(stateMachineCases.map(({ run }) => run(lists(fault))));
  expect(outcomes.map(({ status }) => status)).toContain('rejected');
});
