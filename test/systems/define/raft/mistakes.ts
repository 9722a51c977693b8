/** Usual mistakes, as edits of examples/raft.js, each with the rule that should name it. */

import { readFileSync, writeFileSync } from 'node:fs';

export type Edit = readonly [right: string, wrong: string];

export const MISTAKES: { readonly [name: string]: { readonly rule: RegExp; readonly edit: Edit } } = {
  'vote-volatile': {
    rule: /nothing forgotten/,
    edit: ['journal.write({ term, vote })', 'journal.write({ term, vote: null })'],
  },
  'term-volatile': { rule: /nothing forgotten/, edit: ['          term = record.term;\n', ''] },
  'log-volatile': { rule: /nothing forgotten/, edit: ['      journal.write({ index, entry });\n', ''] },
  'ack-before-fsync': {
    rule: /nothing forgotten/,
    edit: [
      'journal.whenDurable(() => host.send(to, message))',
      'host.send(to, message);\n      journal.whenDurable(() => {})',
    ],
  },
  'votes-twice': { rule: /one vote per term/, edit: ['(vote === null || vote === from) && ', ''] },
  'vote-reset-follower': { rule: /one vote per term/, edit: ['leader = from;', 'leader = from;\n      vote = null;'] },
  'old-vote-counted': {
    rule: /justified leader/,
    edit: ['message.term === term && message.granted', 'message.granted'],
  },
  'quorum-off-by-one': {
    rule: /justified (leader|commit)/,
    edit: ['Math.floor(host.nodes.length / 2) + 1', 'Math.ceil(host.nodes.length / 2)'],
  },
  'log-check-by-length': {
    rule: /leader completeness/,
    edit: [
      'message.lastTerm === lastTerm ? message.lastIndex >= log.length : message.lastTerm > lastTerm',
      'message.lastIndex >= log.length',
    ],
  },
  'previous-term-unchecked': {
    rule: /log matching/,
    edit: ['termAt(prevIndex) !== prevTerm', 'prevIndex > log.length'],
  },
  'heartbeat-skips-log-check': {
    rule: /state-machine safety/,
    edit: ['termAt(prevIndex) !== prevTerm', 'entries.length > 0 && termAt(prevIndex) !== prevTerm'],
  },
  'commit-past-new-entries': {
    rule: /state-machine safety/,
    edit: ['Math.min(leaderCommit, index)', 'Math.min(leaderCommit, log.length)'],
  },
  'truncate-without-conflict': {
    rule: /justified cut/,
    edit: ['if (termAt(index) !== entry.term) putEntry', 'putEntry'],
  },
  'commit-previous-term': {
    rule: /justified commit/,
    edit: ['if (termAt(index) === term) commit', 'if (index > commitIndex) commit'],
  },
};

/** Writes an edited copy of the example. */
export function writeEdited(file: string, edits: readonly Edit[]): string {
  let text = readFileSync(new URL('../../../../examples/raft.js', import.meta.url), 'utf8');
  for (const [right, wrong] of edits) {
    if (!text.includes(right)) throw new Error(`examples/raft.js no longer contains: ${right}`);
    text = text.replaceAll(right, wrong);
  }
  writeFileSync(file, text);
  return file;
}
