/** Other correct ways to write Raft, as edits of examples/raft.js. No rule may object to them. */

import type { Edit } from './mistakes.ts';

export const editStatusFields = (fields: string): Edit => [
  '{ role, term, vote, log, commitIndex }',
  `{ role, term, ${fields} }`,
];

/** The entries up to `base` are hidden and travel only as a whole, which to an observer is a snapshot. */
export const SNAPSHOTS: readonly Edit[] = [
  ['let vote = null;', 'let vote = null, base = 0;'],
  ['if (record.entry === undefined)', 'if (record.base) base = record.base; else if (record.entry === undefined)'],
  [
    'waiting.delete(command.id);',
    'waiting.delete(command.id); if (appliedIndex >= base + 7) journal.write({ base: base = appliedIndex });',
  ],
  ['prevIndex + ENTRIES_PER_MESSAGE', 'prevIndex < base ? base : prevIndex + ENTRIES_PER_MESSAGE'],
];

export const VARIANTS: { readonly [name: string]: readonly Edit[] } = {
  'as it is': [],
  'indexes from 0': [editStatusFields('votedFor: vote ?? undefined, log, commitIndex: commitIndex - 1')],
  'a placeholder at index 0': [editStatusFields('vote, log: [null, ...log], firstIndex: 0, commitIndex')],
  'a placeholder at index 1': [
    editStatusFields('vote, log: [{ term: 0 }, ...log], firstIndex: 1, commitIndex: commitIndex && commitIndex + 1'),
  ],
  snapshots: [...SNAPSHOTS, editStatusFields('vote, log: log.slice(base), firstIndex: base + 1, commitIndex')],
  'snapshots and indexes from 0': [
    ...SNAPSHOTS,
    editStatusFields('vote, log: log.slice(base), firstIndex: base, commitIndex: Math.max(base, commitIndex) - 1'),
  ],
  'snapshots behind a placeholder': [
    ...SNAPSHOTS,
    editStatusFields('vote, log: [{ term: termAt(base) }, ...log.slice(base)], firstIndex: base, commitIndex'),
  ],
  'harmless liberties': [
    ['leader = from;', 'leader = from; if (vote !== from) setTermAndVote(term, from);'],
    [
      'if (termAt(index) === term) commit(index);',
      'commit(termAt(index) === term ? index : Math.min(...peers.map((peer) => matchIndex.get(peer))));',
    ],
    [
      'commitIndex = Math.max(commitIndex, index);',
      "commitIndex = role === 'leader' ? Math.max(commitIndex, index) : index;",
    ],
    ['journal.write({ index, entry });', 'journal.write({ index, entry }); entry.storedBy = host.id;'],
  ],
};
