/** Usual Raft mistakes, as edits of raft.py and raft.go in examples/maelstrom. */

import { execFileSync } from 'node:child_process';
import { chmodSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';

export type Edit = readonly [right: string, wrong: string];

export const MISTAKES: {
  readonly [name: string]: { readonly python: Edit; readonly go: Edit; readonly needsKills?: true };
} = {
  'vote-volatile': {
    python: ['self.record(term=term, vote=vote)', 'self.record(term=term, vote=None)'],
    go: ['Object{"term": term, "vote": vote}', 'Object{"term": term, "vote": ""}'],
    needsKills: true,
  },
  'term-volatile': {
    python: ['                self.term = record["term"]\n', ''],
    go: ['\t\t\tr.term = record.Term\n', ''],
    needsKills: true,
  },
  'log-volatile': {
    python: ['        self.record(index=index, entry=entry)\n', ''],
    go: ['\twriteLine(r.journal, Object{"index": index, "entry": entry})\n', ''],
    needsKills: true,
  },
  'votes-twice': {
    python: ['self.vote in (None, candidate) and ', ''],
    go: ['(r.vote == "" || r.vote == m.Src) && ', ''],
  },
  'vote-reset-follower': {
    python: [
      'self.role, self.leader = "follower", leader',
      'self.role, self.leader, self.vote = "follower", leader, None',
    ],
    go: ['r.role, r.leader = "follower", m.Src', 'r.role, r.leader, r.vote = "follower", m.Src, ""'],
  },
  'old-vote-counted': {
    python: ['body["term"] == self.term and body["vote_granted"]', 'body["vote_granted"]'],
    go: ['m.Body.Term == r.term && m.Body.VoteGranted', 'm.Body.VoteGranted'],
  },
  // Wrong only for an even number of nodes.
  'quorum-off-by-one': {
    python: ['len(self.nodes) // 2 + 1', '(len(self.nodes) + 1) // 2'],
    go: ['len(r.nodes)/2 + 1', '(len(r.nodes) + 1) / 2'],
  },
  'log-check-by-length': {
    python: [
      '(body["last_log_term"], body["last_log_index"]) >= (last_term, len(self.log))',
      'body["last_log_index"] >= len(self.log)',
    ],
    go: ['m.Body.LastLogTerm > lastTerm || m.Body.LastLogTerm == lastTerm && ', ''],
  },
  'previous-term-unchecked': {
    python: ['self.term_at(index) != body["prev_log_term"]', 'index > len(self.log)'],
    go: ['r.termAt(index) != m.Body.PrevLogTerm', 'index > len(r.log)'],
  },
  'heartbeat-skips-log-check': {
    python: [
      'self.term_at(index) != body["prev_log_term"]',
      'body["entries"] and self.term_at(index) != body["prev_log_term"]',
    ],
    go: ['r.termAt(index) != m.Body.PrevLogTerm', 'len(m.Body.Entries) > 0 && r.termAt(index) != m.Body.PrevLogTerm'],
  },
  'commit-past-new-entries': {
    python: ['min(body["leader_commit"], index)', 'min(body["leader_commit"], len(self.log))'],
    go: ['min(m.Body.LeaderCommit, index)', 'min(m.Body.LeaderCommit, len(r.log))'],
  },
  'truncate-without-conflict': {
    python: ['if self.term_at(index) != entry["term"]:\n                self.put_entry', 'self.put_entry'],
    go: ['if r.termAt(index) != entry.Term {\n\t\t\tr.putEntry(index, entry)\n\t\t}', 'r.putEntry(index, entry)'],
  },
  'commit-previous-term': {
    python: ['self.term_at(index) == self.term', 'index > self.commit_index'],
    go: ['r.termAt(index) == r.term', 'index > r.commitIndex'],
  },
  // A leader answers reads by itself while all of its log is committed.
  'idle-read': {
    python: [
      '        # A counter would',
      `        if self.role == "leader" and body["type"] == "read" and self.commit_index == len(self.log):
            return self.reply(client, body, self.apply(body))
        # A counter would`,
    ],
    go: [
      '\tr.waiting[id] = m',
      `\tif r.role == "leader" && command.Type == "read" && r.commitIndex == len(r.log) {
\t\tr.reply(m, r.apply(command))
\t\treturn
\t}
\tr.waiting[id] = m`,
    ],
  },
};

/** Returns the path of a runnable copy of the example. It is named after the mistake, so copies can share a folder. */
export function writeRaft(language: 'python' | 'go', folder: string, mistake?: string): string {
  const extension = language === 'python' ? 'py' : 'go';
  const example = `examples/maelstrom/raft.${extension}`;
  let text = readFileSync(new URL(`../../../../${example}`, import.meta.url), 'utf8');
  if (mistake !== undefined) {
    const edit = MISTAKES[mistake]?.[language];
    if (!edit) throw new Error(`unknown mistake "${mistake}"; available: ${Object.keys(MISTAKES).join(', ')}`);
    const [right, wrong] = edit;
    if (text.split(right).length !== 2) throw new Error(`${example} no longer contains exactly once: ${right}`);
    text = text.replace(right, wrong);
  }

  const program = resolve(folder, mistake === undefined ? 'raft' : `raft-${mistake}`);
  const source = `${program}.${extension}`;
  mkdirSync(folder, { recursive: true });
  writeFileSync(source, text);
  if (language === 'python') {
    chmodSync(source, 0o755);
    return source;
  }
  execFileSync('go', ['build', '-ldflags=-w', '-o', program, source], { cwd: folder });
  return program;
}
