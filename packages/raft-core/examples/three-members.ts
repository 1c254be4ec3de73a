import { EMPTY_CONF_STATE, type Message, RawNode } from '@understudy/raft-core';
import { bootstrappedLog } from '@understudy/raft-core/testing';

const voters = [1, 2, 3];
const network: Message[] = [];
const members = voters.map((id) => {
  // The log begins with the list of voters, at index 1 in term 1.
  const log = bootstrappedLog({ ...EMPTY_CONF_STATE, voters }, 1, 1);
  // Raft randomizes election timeouts. These fixed numbers let member 1 time out first.
  const node = new RawNode({ storage: log, random: (max) => id % max }, { id, applied: 1, preVote: true });
  return { id, log, node };
});

/** Does the work that the nodes ask for, until none is left. */
function work(): void {
  while (members.some(({ node }) => node.hasReady())) {
    for (const { id, log, node } of members.filter(({ node }) => node.hasReady())) {
      const ready = node.ready();
      // 1. Store the term, the vote and the new entries.
      if (ready.hardState !== null) log.hardState = ready.hardState;
      log.append(ready.entries);
      // 2. Send the messages.
      network.push(...ready.messages);
      // 3. Apply the entries that a majority has stored. A new leader's first entry is empty.
      for (const { data } of ready.committedEntries) {
        if (data.length > 0) console.log(`member ${id} applies "${new TextDecoder().decode(data)}"`);
      }
      node.advance();
    }
    for (const message of network.splice(0)) members[message.to - 1]?.node.step(message);
  }
}

// Let time pass until there is a leader. A real program ticks from a timer.
while (members.every(({ node }) => node.lead === 0)) {
  for (const { node } of members) node.tick();
  work();
}
console.log(`member ${members[0]?.node.lead} leads`);

// Any member can propose. Member 3 forwards this entry to the leader.
members[2]?.node.propose([new TextEncoder().encode('hello')]);
work();
