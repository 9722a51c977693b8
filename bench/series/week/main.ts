/**
 * A week of nights with a quorum register in Python. `bug1` skips a read's write-back, and `bug2` loses writes at a
 * node's second restart. Exits with 1 if a night misleads. The nights' results stay in the folder that it prints.
 *
 *     npx tsx bench/series/week/main.ts
 */

import { cpSync, mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { git, liveWeek } from './week.ts';

const QUORUM = fileURLToPath(new URL('quorum', import.meta.url));

const startsOf = (node: string, log: string): number => log.split(`${node} starts with`).length - 1;

const folder = mkdtempSync(join(tmpdir(), 'ordeal-week-'));
cpSync(QUORUM, join(folder, 'project'), { recursive: true, filter: (file) => !file.endsWith('.patch') });
console.log(folder);

const problems = liveWeek({
  folder,
  days: [
    { date: '2026-12-21', bugs: [], budget: '55s' },
    { date: '2026-12-22', bugs: ['bug1'], budget: '75s' },
    { date: '2026-12-23', bugs: ['bug1'], budget: '55s' },
    { date: '2026-12-24', bugs: ['bug1', 'bug2'], budget: '70s' },
    { date: '2026-12-25', bugs: ['bug2'], budget: '100s' },
    { date: '2026-12-26', bugs: [], budget: '130s' },
  ],
  bisected: 'bug1',
  setBug: (project, bug, isPresent) =>
    git(project, 'apply', ...(isPresent ? [] : ['-R']), join(QUORUM, `${bug}.patch`)),
  canCause: (bug, log) => bug === 'bug1' || ['n1', 'n2', 'n3'].some((node) => startsOf(node, log) >= 3),
  tell: console.log,
});
console.log(`${problems.join('\n') || 'as expected'}\n${Math.round(performance.now() / 1000)} s`);
process.exitCode = problems.length === 0 ? 0 : 1;
