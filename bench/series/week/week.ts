/**
 * Plays a team's week with `ordeal nightly`, for main.ts and for a test. Bugs are committed and fixed, and each nightly
 * run happens in a fresh clone that has only the cached results database. Each bug must be reported as new once, as
 * known while it lasts, and as gone only after its fix.
 */

import { execFileSync, spawnSync } from 'node:child_process';
import { appendFileSync, cpSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { NightlyRun } from '../../../history/store/nightly-run.ts';
import { DATABASE_FILE } from '../../../history/store/results-database.ts';

const COMMAND = fileURLToPath(new URL('../../../bin/ordeal.mjs', import.meta.url));

export interface Day {
  readonly date: string;
  /** The bugs that are in the code that night. */
  readonly bugs: readonly string[];
  readonly budget: string;
  readonly changeConfig?: (text: string) => string;
}

export interface Week {
  /** Holds the correct store in `project/`, and gets a clone for each night. */
  readonly folder: string;
  readonly days: readonly Day[];
  /** The bug whose printed `repro --bisect-from` command is run. */
  readonly bisected: string;
  /** Puts a bug into the project, or takes it out. */
  setBug(project: string, bug: string, isPresent: boolean): void;
  /** Whether a bug can have caused the failure with this log. Otherwise an older bug could pass for it. */
  canCause?(bug: string, log: string): boolean;
  print(line: string): void;
}

interface NightlyOutput {
  readonly outcome: string;
  readonly failures: readonly { readonly id: string; readonly title: string; readonly new: boolean }[];
  readonly gone: readonly { readonly fingerprint: { readonly id: string } }[];
  readonly untested: NightlyOutput['gone'];
}

export const git = (cwd: string, ...args: readonly string[]): string =>
  execFileSync('git', ['-c', 'user.name=Team', '-c', 'user.email=team@example.org', ...args], {
    cwd,
    encoding: 'utf8',
    stdio: 'pipe',
  }).trim();

/** Returns the expectations that were not met. */
export function playWeek(week: Week): string[] {
  const { folder, days, bisected, print } = week;
  const project = join(folder, 'project');
  writeFileSync(join(project, '.gitignore'), 'node_modules\nordeal-data\nordeal-nightly\n');
  git(project, 'init');
  const problems: string[] = [];
  /** The id of each bug's failure, and the night on which it was new. */
  const found = new Map<string, { id: string; date: string }>();
  const closed = new Set<string>();
  for (const [dayIndex, day] of days.entries()) {
    const { date, bugs } = day;
    commitDay(week, day, days[dayIndex - 1]);
    const result = runNightly(folder, day, days[dayIndex - 1]);
    for (const { id, title } of result.failures.filter((failure) => failure.new)) {
      const log = readFailureLog(join(folder, date, 'ordeal-nightly'), id);
      const bug = bugs.find((name) => !found.has(name) && (week.canCause?.(name, log) ?? true));
      if (bug === undefined) problems.push(`${date}: “${title}” is new, but no bug is`);
      else found.set(bug, { id, date });
    }
    const states = [...found]
      .filter(([bug]) => !closed.has(bug))
      .map(([bug, { id }]) => [bug, stateOf(id, result)] as const);
    for (const [bug, state] of states) {
      const whenFixed = day === days.at(-1) ? ['gone'] : ['gone', 'still open'];
      const allowed = bugs.includes(bug) ? ['new', 'known', 'still open'] : whenFixed;
      if (state === 'gone') closed.add(bug);
      if (!allowed.includes(state)) problems.push(`${date}: ${bug} is ${state}`);
    }
    const isOpen = states.some(([, state]) => state === 'still open');
    if (isOpen && result.outcome === 'pass') problems.push(`${date}: it passed with an open failure`);
    if (bugs.length === 0 && result.outcome !== (isOpen ? 'unknown' : 'pass'))
      problems.push(`${date}: correct code is ${result.outcome}`);
    const summary = [result.outcome, ...states.map((state) => state.join(' '))];
    print(`${date}, ${bugs.join(' and ') || 'correct'}: ${summary.join(', ')}`);
  }
  for (const bug of new Set(days.flatMap(({ bugs }) => bugs))) if (!found.has(bug)) problems.push(`${bug} was missed`);
  const first = found.get(bisected);
  const blamed = first === undefined ? 'nothing' : bisect(join(folder, first.date), first.id);
  print(`git bisect: ${blamed}`);
  return blamed === `Add ${bisected}` ? problems : [...problems, `git bisect did not find ${bisected}`];
}

/** Commits the day's new bugs and fixes between unrelated commits, so that `git bisect` has something to search. */
function commitDay({ folder, setBug }: Week, { bugs }: Day, yesterday: Day | undefined): void {
  const project = join(folder, 'project');
  const commit = (subject: string): void => {
    appendFileSync(join(project, 'NOTES'), `${subject}\n`);
    git(project, 'add', '--all');
    git(project, 'commit', '--no-gpg-sign', '-m', subject);
  };
  const before = yesterday?.bugs ?? [];
  commit('Other work');
  for (const bug of [...before, ...bugs].filter((name) => before.includes(name) !== bugs.includes(name))) {
    setBug(project, bug, bugs.includes(bug));
    commit(`${bugs.includes(bug) ? 'Add' : 'Fix'} ${bug}`);
  }
  commit('Other work');
}

function runNightly(folder: string, { date, budget, changeConfig }: Day, yesterday: Day | undefined): NightlyOutput {
  const cwd = join(folder, date);
  git(folder, 'clone', 'project', date);
  if (yesterday !== undefined) {
    const cache = join(folder, yesterday.date, 'ordeal-data');
    const filter = (file: string): boolean => file === cache || basename(file).startsWith(DATABASE_FILE);
    cpSync(cache, join(cwd, 'ordeal-data'), { recursive: true, filter });
  }
  const config = join(cwd, 'ordeal.yaml');
  if (changeConfig) writeFileSync(config, changeConfig(readFileSync(config, 'utf8')));
  const args = [COMMAND, 'nightly', '--seed-of', date, '--budget', budget, '--json', '--quiet'];
  const { stdout, stderr } = spawnSync(process.execPath, args, { cwd, encoding: 'utf8' });
  if (!stdout.includes('"failures"')) throw new Error(`the nightly run of ${date} has no result: ${stderr}`);
  return JSON.parse(stdout);
}

function readFailureLog(results: string, failure: string): string {
  const { night } = JSON.parse(readFileSync(join(results, 'result.json'), 'utf8')) as { night: NightlyRun };
  const log = night.items.find(({ fingerprint }) => fingerprint?.id === failure)?.log;
  return log === undefined ? '' : readFileSync(join(results, log), 'utf8');
}

function stateOf(id: string, { failures, gone, untested }: NightlyOutput): string {
  if (untested.some(({ fingerprint }) => fingerprint.id === id)) return 'still open';
  const failure = failures.find((candidate) => candidate.id === id);
  if (failure !== undefined) return failure.new ? 'new' : 'known';
  return gone.some(({ fingerprint }) => fingerprint.id === id) ? 'gone' : 'unmentioned';
}

/** Runs the summary's command verbatim. Returns the title of the commit that it names, or what went wrong. */
function bisect(cwd: string, failure: string): string {
  const sections = readFileSync(join(cwd, 'ordeal-nightly/summary.md'), 'utf8').split('\n### ').slice(1);
  const [command] = /npx .* --bisect-from .*/.exec(sections.find((text) => text.includes(failure)) ?? '') ?? [];
  if (command === undefined) return 'the summary has no command';
  mkdirSync(join(cwd, 'node_modules/.bin'), { recursive: true });
  symlinkSync(COMMAND, join(cwd, 'node_modules/.bin/ordeal'));
  const env = { ...process.env, npm_config_offline: 'true' };
  const { stdout, stderr } = spawnSync(command, { cwd, env, shell: true, encoding: 'utf8' });
  return /first bad commit: (.*)/.exec(stdout)?.[1] ?? stdout + stderr;
}
