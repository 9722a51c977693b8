/**
 * `ordeal repro --bisect-from`: finds the commit that introduced a failure. Each step is a `repro --bisect` in a
 * temporary worktree, with a temporary results folder.
 */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { text } from 'node:stream/consumers';
import { setImmediate, setTimeout } from 'node:timers/promises';
import { isBundle, packBundle, readBundle } from '../../history/bundle/bundle.ts';
import { exitCodeOf } from '../../history/outcome.ts';
import { openResultsDatabase } from '../../history/store/results-database.ts';
import { isCommit } from '../../reports/nightly/failure-history.ts';
import { ordealDirectory } from '../../runtime/compiled.ts';
import { escapeToOneLine } from '../../runtime/escape-invisible.ts';
import { IS_WINDOWS } from '../../runtime/platform.ts';
import { isInside } from '../../runtime/slashes.ts';
import { pluralize } from '../../runtime/text.ts';
import type { Failure } from '../../series/failure/failure.ts';
import { FailureList } from '../../series/failure/list.ts';
import { readFailureFile } from '../../series/failure/load.ts';
import { readTrialFailure } from '../../series/failure/stored.ts';
import { type Bisection, type JudgedCommit, searchCommits } from '../../series/repro/bisect/search.ts';
import type { BisectVerdict } from '../../series/repro/bisect/step.ts';
import { Worktree } from '../../series/repro/bisect/worktree.ts';
import { listViolationBundles } from '../../series/repro/nightly-output.ts';
import { InputError } from '../../trial/input-error.ts';
import { formatNextStep } from '../../trial/next-step.ts';
import { GitError, isAncestor, listGitNames, tryGit } from '../../trial/project/git.ts';
import { openProject } from '../../trial/project/project.ts';
import { testedCommit } from '../../trial/provenance.ts';
import type { UserFileRecord } from '../../trial/spec/definitions.ts';
import { requireValidVerdict } from '../../trial/stored.ts';
import { InterruptedError } from '../fatal-error.ts';
import { print, printJson, printStderr } from '../output/print.ts';
import { formatResult, labelRows, type Result } from '../output/result.ts';
import { onShutdownRequest } from '../shutdown.ts';
import { findBundle } from '../trial-argument.ts';
import { type BisectFlags, requireFailedCheck } from './bisect.ts';
import { buildTrialFlags } from './next-step.ts';

const FILES_MAX = 20;
const HOW_TO_FETCH = 'run "git fetch", with --unshallow in a shallow clone';
/** Git sets these for hooks and aliases. They would point commands in the worktree at the clone's HEAD and index. */
const REPOSITORY_VARIABLES = ['GIT_DIR', 'GIT_WORK_TREE', 'GIT_INDEX_FILE'];

/** The failure to follow. */
interface Subject {
  readonly failure: Failure;
  /** The commits at which it is known to have shown. */
  readonly failedAt: readonly (string | null)[];
  /** What a step is given to run it. */
  readonly args: readonly string[];
}

/** `reference` is `typed` after unpacking. */
export async function findFirstBadCommit(typed: string, reference: string, from: string, flags: BisectFlags) {
  for (const name of REPOSITORY_VARIABLES) delete process.env[name];
  const { root, file } = openProject(flags.config);
  const top = tryGit(root, 'rev-parse', '--show-toplevel');
  if (top === null) throw new InputError(`--bisect-from: ${root} is not in a git repository`);
  const clone = path.resolve(top);
  const findCommit = (name: string) =>
    tryGit(clone, 'rev-parse', '--verify', '--short=12', '--end-of-options', `${name}^{commit}`);
  const good = findCommit(from);
  if (good === null) throw new InputError(`--bisect-from: this clone has no commit ${from}; ${HOW_TO_FETCH}`);

  const interrupt = new AbortController();
  using stack = new DisposableStack();
  stack.defer(onShutdownRequest(() => interrupt.abort(new InterruptedError('the bisection was interrupted'))));
  const worktree = stack.use(new Worktree(clone));
  const store = path.join(worktree.scratch, 'results');
  const { failure, failedAt, args } = copyFailure(reference, flags.store, store, worktree);
  const bad = failedAt.filter(isCommit).map(findCommit).find(Boolean) ?? findCommit('HEAD') ?? good;
  if (good === bad || !isAncestor(clone, good, bad))
    throw new InputError(`--bisect-from: give a commit before ${bad}, which is taken as bad; ${from} is not one`);

  const { id } = failure.fingerprint;
  const title = failure.finding.name ?? failure.fingerprint.title;
  const say = (line: string) => flags.quiet || printStderr(`${escapeToOneLine(line)}\n`);
  say(`bisecting ${good}..${bad} for the failure ${id}, ${title}, in a temporary worktree`);
  const stepArgs = [
    findProgram(clone, worktree),
    'repro',
    ...args,
    ...buildStepFlags({ ...flags, config: flags.config && (file as string) }, worktree),
  ];
  // Ctrl-C ends git too, and this process handles its own signal only after a full turn of the event loop.
  const throwIfInterrupted = () =>
    setTimeout()
      .then(setImmediate)
      .then(() => interrupt.signal.throwIfAborted());
  const judge = async (commit: Pick<JudgedCommit, 'commit' | 'title'>, candidates?: number): Promise<JudgedCommit> => {
    await throwIfInterrupted();
    const left = candidates ? ` (one of ${candidates} commits that are left)` : '';
    say(`testing ${commit.commit} ${commit.title}${left}`);
    const { commit: verdict, why } = await runStep(worktree, commit.commit, [...stepArgs, '--store', store], interrupt);
    await throwIfInterrupted();
    say(verdict === 'skip' ? `  skipped: ${why}` : `  ${verdict}`);
    return { ...commit, verdict, why };
  };
  const bisection = await Promise.try(() => worktree.create(path.resolve(flags.store)))
    .then(() => searchCommits(worktree.top, { good, bad }, judge))
    .finally(throwIfInterrupted);

  const { steps, candidates } = bisection;
  const found = candidates.length === 1 ? (candidates[0] as JudgedCommit) : null;
  const files = found && listGitNames(clone, 'show', ...SHOW_NAMES, found.commit, '--');
  if (flags.json) {
    const commits = candidates.map(({ commit }) => commit);
    // Schema: repro-bisect-from
    printJson({ failure: id, commit: found?.commit ?? null, files: files ?? [], candidates: commits, steps });
  } else {
    const again = formatNextStep('found', typed, ...buildTrialFlags(flags));
    const result = found && files ? describeCommit(found, files, again) : explainNoCommit(bisection);
    print(formatResult({ ...result, notes: [['failure', `${id}, ${title}`], ...(result.notes ?? [])] }, flags));
  }
  return found ? 0 : exitCodeOf('unknown');
}

const SHOW_NAMES = ['--no-show-signature', '--first-parent', '--name-only', '--format='];

/** Puts the failure where steps find it. Of a nightly run's failures, it takes the first. Throws InputError. */
function copyFailure(reference: string, from: string, to: string, worktree: Worktree): Subject {
  const file = findBundle(listViolationBundles(reference)?.[0] ?? reference);
  if (file !== null && !isBundle(file)) {
    const failure = readFailureFile(file);
    if (failure === null) throw new InputError(`--bisect-from needs a trial that failed, and ${file} holds none`);
    return { failure, failedAt: [failure.code.commit], args: [path.resolve(file)] };
  }
  using source = file === null ? openResultsDatabase(from, 'read') : null;
  const list = source && new FailureList(source);
  const listed = list?.list().findLast(({ id }) => id === reference);
  if (list && listed && !source.findTrial(listed.trial)) {
    const copy = path.join(worktree.scratch, 'failure.json');
    writeFileSync(copy, JSON.stringify({ ...listed, spec: list.readSpec(listed) }));
    const files = (listed.provenance.files ?? []) as unknown as UserFileRecord[];
    const args = [copy, ...files.flatMap(({ role, name }) => [`--${role}`, name])];
    return { failure: listed, failedAt: [listed.code.commit], args };
  }
  using database = openResultsDatabase(to, 'write');
  const stored = source?.getTrial(listed?.trial ?? reference);
  const bundle = source && stored && { name: reference, bytes: packBundle(source, stored.id, listed) };
  const trial = database.getTrial(readBundle(bundle || (file as string), database, requireValidVerdict));
  requireFailedCheck(database, trial);
  if (stored?.provenance.files !== undefined) {
    // A bundle has no paths, because it may not run code. A stored trial may, but that of the worktree.
    const files = (stored.provenance.files as { path?: string }[]).map((one) =>
      one.path && path.isAbsolute(one.path) ? { ...one, path: worktree.locate(one.path) } : one,
    );
    database.addProvenance(trial.id, { files });
  }
  const failure = readTrialFailure(database, trial) as Failure;
  return { failure, failedAt: [failure.code.commit, testedCommit(trial.provenance)], args: [trial.id] };
}

/** If Ordeal itself is in the repository, so is the built-in cluster, and each commit's own code must run. */
function findProgram(clone: string, worktree: Worktree): string {
  const program = path.join(ordealDirectory(), 'bin', 'ordeal.mjs');
  return isInside(clone, program) && tryGit(clone, 'ls-files', '--', program) ? worktree.locate(program) : program;
}

/** A step runs in the worktree's copy of the working directory, and must not reach the clone's files. */
function buildStepFlags(flags: BisectFlags, worktree: Worktree): string[] {
  const { config, system, node, workload, model, date, tries, threads, build } = flags;
  const locate = (name: string | undefined) =>
    name && /[./]/.test(name) && existsSync(name) ? worktree.locate(name) : name;
  const files = Object.entries({ config, system, node, workload, model }).map(([flag, name]) => [flag, locate(name)]);
  const settings = Object.entries(flags.set ?? {}).map(([name, value]) => ['set', `${name}=${value}`]);
  return [
    ...[...files, ...settings, ...Object.entries({ date, tries, threads, build })].flatMap(([flag, value]) =>
      value === undefined ? [] : [`--${flag}`, `${value}`],
    ),
    ...(flags.verbose ? ['--verbose'] : []),
    ...(flags.quiet ? ['--quiet'] : []),
    '--bisect',
    '--json',
  ];
}

/** A commit is skipped if its step gives no verdict, as when it does not compile. */
async function runStep(worktree: Worktree, commit: string, args: string[], { signal }: AbortController) {
  const skip = (why: string): BisectVerdict => ({ commit: 'skip', why });
  try {
    worktree.checkOut(commit);
  } catch (error) {
    if (error instanceof GitError) return skip(error.message);
    throw error;
  }
  const cwd = worktree.locate('.');
  mkdirSync(cwd, { recursive: true });
  const { ORDEAL_PROJECT: project, ...env } = process.env;
  if (project !== undefined) env.ORDEAL_PROJECT = worktree.locate(project);
  const child = spawn(process.execPath, args, { cwd, env, stdio: ['ignore', 'pipe', 'inherit'] });
  // On Windows this would kill the step before it has ended its nodes. It gets Ctrl-C from the console anyway.
  const stop = () => IS_WINDOWS || child.kill('SIGTERM');
  signal.addEventListener('abort', stop);
  const [output, [code, killedBy]] = await Promise.all([text(child.stdout), once(child, 'exit')]);
  signal.removeEventListener('abort', stop);
  // The user's files may have printed something too.
  const [verdict] = /\{"trial":.*/.exec(output) ?? [];
  return verdict !== undefined && code !== null && code < 128
    ? (JSON.parse(verdict) as BisectVerdict)
    : skip(`the step ended with ${killedBy ?? `exit code ${code}`}; see its message above`);
}

const describeCommit = ({ commit, title, why }: JudgedCommit, files: readonly string[], again: string): Result => ({
  headline: `${commit} is the first bad commit: ${title}`,
  notes: [
    ['why', why],
    ...labelRows('changed', files.slice(0, FILES_MAX)),
    ['changed', files.length > FILES_MAX && `and ${files.length - FILES_MAX} more`],
  ],
  next: [
    ['again', again],
    ['next', `git show ${commit}`],
  ],
});

function explainNoCommit({ steps, candidates }: Bisection): Result {
  const { commit, verdict, why } = steps.at(-1) as JudgedCommit;
  const explain = (problem: string, advice: string): Result => ({
    headline: `UNKNOWN  ${problem}.`,
    notes: [['why', why]],
    next: [['next', advice]],
  });
  if (steps.length === 1)
    return explain(
      `The failure did not show at ${commit}, so there is nothing to bisect`,
      'if it needs uncommitted changes, commit them; if it needs files that git ignores, make them with --build',
    );
  if (candidates.length === 0)
    return verdict === 'bad'
      ? explain(`${commit} has the failure too`, 'give --bisect-from an older commit')
      : explain(`${commit} cannot be judged, so it may have the failure too`, 'give --bisect-from another commit');
  return {
    headline: `UNKNOWN  The first bad commit is one of these ${candidates.length}; ${pluralize(candidates.length - 1, 'commit')} could not be judged.`,
    notes: candidates.map((one) => [
      one.verdict,
      `${one.commit} ${one.title}${one.verdict === 'skip' ? `: ${one.why}` : ''}`,
    ]),
  };
}
