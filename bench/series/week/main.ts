/**
 * Plays a week of `ordeal nightly` on a quorum register in Python, while bugs are committed and fixed. `bug1` skips a
 * read's write-back, and `bug2` loses writes at a node's second restart. Exits with 1 if a nightly run reports a bug's
 * state wrongly. The nights are short, so the machine must be idle. The results stay in the folder that it prints.
 *
 *     node bench/series/week/main.ts
 */

import { cpSync, mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { git, playWeek } from './week.ts';

const QUORUM = fileURLToPath(new URL('quorum', import.meta.url));

const countStarts = (node: string, log: string): number => log.split(`${node} starts with`).length - 1;

const testLittle = (config: string): string =>
  config.replace('share: 0.5', 'share: 0').replace('rate: 150', 'rate: 150, seeds: 1');

const folder = mkdtempSync(join(tmpdir(), 'ordeal-week-'));
cpSync(QUORUM, join(folder, 'project'), { recursive: true, filter: (file) => !file.endsWith('.patch') });
console.log(folder);

const problems = playWeek({
  folder,
  days: [
    { date: '2026-12-21', bugs: [], budget: '55s' },
    { date: '2026-12-22', bugs: ['bug1'], budget: '75s' },
    { date: '2026-12-23', bugs: ['bug1'], budget: '55s' },
    { date: '2026-12-24', bugs: ['bug1', 'bug2'], budget: '120s' },
    { date: '2026-12-25', bugs: ['bug2'], budget: '100s' },
    // A rare failure takes about 100 clean replays. This night ends soon after them.
    { date: '2026-12-26', bugs: [], budget: '2h', changeConfig: testLittle },
  ],
  bisected: 'bug1',
  setBug: (project, bug, isPresent) =>
    git(project, 'apply', ...(isPresent ? [] : ['-R']), join(QUORUM, `${bug}.patch`)),
  canCause: (bug, log) => bug === 'bug1' || ['n1', 'n2', 'n3'].some((node) => countStarts(node, log) >= 3),
  print: console.log,
});
console.log(`${problems.join('\n') || 'as expected'}\n${Math.round(performance.now() / 1000)} s`);
process.exitCode = problems.length === 0 ? 0 : 1;
