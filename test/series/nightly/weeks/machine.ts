/**
 * Runs real commands in this process, on a fake clock that only trials advance. So budgets end after the same trial on
 * every machine. Trials are really simulated, but not in threads or child processes.
 *
 * A kill copies the command's folders after its n-th transaction, and puts the copies back once it has ended.
 */

import { cpSync, existsSync, renameSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Statement } from 'better-sqlite3';
import { vi } from 'vitest';
import { openSqlite } from '../../../../history/store/sqlite.ts';
import { TrialProcessPool } from '../../../../series/executors/children.ts';
import { runStored } from '../../../../series/executors/stored-run.ts';
import { TrialThreadPool } from '../../../../series/executors/threads.ts';
import { simulateUnrecorded } from '../../../../series/executors/unrecorded-run.ts';
import { Runner, type RunnerTrialOptions } from '../../../../series/runner.ts';
import type { CompleteSpec } from '../../../../trial/spec/schema.ts';
import { ordealInProcess } from '../../../cli/in-process.ts';
import { type Bug, chooseBug, type PresentBugs, switches } from './store.ts';

const TRIAL_MS = 1000;

export interface Kill {
  readonly afterWrites: number;
  /** Counts only from the write that stores a bug's verdict, or the first one after a trial has shown it. */
  readonly isAfterFind: boolean;
}

export interface Invocation {
  readonly args: readonly string[];
  readonly folder: string;
  /** The results folder and the output folder, within `folder`. */
  readonly store: string;
  readonly out: string;
  readonly at: number;
  readonly bugs: PresentBugs;
  readonly kill?: Kill | undefined;
}

export interface Ending {
  /** Null if it was killed. */
  readonly code: number | null;
  readonly output: string;
  /** The bugs that a seed of a hunt has reported, or that a stored verdict shows. */
  readonly found: ReadonlySet<Bug>;
  /** Also those that only some other trial has shown. */
  readonly shown: ReadonlySet<Bug>;
  /** The bug of each trial that it has begun to store. */
  readonly trials: ReadonlyMap<string, Bug>;
}

let current: Invocation & { writes: number; isKilled: boolean; found: Set<Bug>; shown: Set<Bug> };
let trials = new Map<string, Bug>();
/** A seed's violation counts as reported once the next trial begins, or the command ends. */
let unreported: Bug | undefined;
let queue: Promise<unknown> = Promise.resolve();

export function installMachine(): void {
  const { run } = Runner.prototype;
  vi.spyOn(Runner.prototype, 'capacity').mockReturnValue(1);
  vi.spyOn(Runner.prototype, 'run').mockImplementation(function (this: Runner, spec, options) {
    const result = queue.then(() => runTrial(spec, options, (given) => run.call(this, spec, given)));
    queue = result.catch(() => {});
    return result;
  });
  vi.spyOn(TrialThreadPool.prototype, 'run').mockImplementation(async (spec, _, signal, options) => {
    if (signal?.aborted) return null;
    const { bug } = switches;
    if (spec.onlyPreflight) switches.bug = undefined;
    return simulateUnrecorded(spec, { ...options }).finally(() => Object.assign(switches, { bug }));
  });
  vi.spyOn(TrialProcessPool.prototype, 'run').mockImplementation((spec, _, { store, onEvent, ...options }) => {
    if (store === undefined) throw new Error('a simulated trial without a record needs no process');
    return runStored(spec, { ...options, store }, onEvent ?? (() => {}));
  });
  watchTransactions();
}

async function runTrial(
  spec: CompleteSpec,
  options: RunnerTrialOptions,
  run: (options: RunnerTrialOptions) => ReturnType<Runner['run']>,
) {
  if (current.isKilled) process.emit('SIGINT');
  report();
  const { purpose } = options;
  const isOwn = spec.system !== 'raft' && !spec.options?.unsafe;
  const bug = isOwn ? chooseBug(current.bugs, spec, purpose === 'seed' || purpose === 'single') : undefined;
  // No configuration tests this option, except as a canary. It has the symptom of a real bug.
  switches.bug = spec.options?.unsafe ? 'garbled-reads' : bug;
  const trial = await run({
    ...options,
    onEvent(event) {
      if ('began' in event && bug !== undefined) trials.set(event.began, bug);
      options.onEvent?.(event);
    },
  });
  if (bug !== undefined && trial?.outcome === 'violation') {
    current.shown.add(bug);
    if (purpose === 'seed' && !options.signal?.aborted) unreported = bug;
  }
  vi.advanceTimersByTime(TRIAL_MS);
  return trial;
}

function report(): void {
  if (unreported !== undefined && !current.isKilled) current.found.add(unreported);
  unreported = undefined;
}

const listKeptFolders = ({ folder, store, out }: Invocation): string[] => [join(folder, store), join(folder, out)];

function watchTransactions(): void {
  const scratch = openSqlite(':memory:');
  const statements: Statement = Object.getPrototypeOf(scratch.prepare('SELECT 1'));
  scratch.close();
  const { run } = statements;
  statements.run = function (this: Statement, ...values) {
    const result = run.apply(this, values);
    const { database } = this;
    if (current.isKilled || database.inTransaction || !dirname(database.name).endsWith(current.store)) return result;
    for (const id of database.prepare("SELECT id FROM trials WHERE outcome = 'violation'").pluck().all()) {
      const bug = trials.get(id as string);
      if (bug !== undefined) current.found.add(bug);
    }
    const { kill, found, shown } = current;
    if (kill === undefined || (kill.isAfterFind && found.size + shown.size === 0)) return result;
    current.isKilled = ++current.writes === kill.afterWrites;
    if (current.isKilled)
      for (const kept of listKeptFolders(current).filter(existsSync))
        cpSync(kept, `${kept}.killed`, { recursive: true });
    return result;
  };
}

export async function runCommand(invocation: Invocation): Promise<Ending> {
  const { folder, args, at } = invocation;
  current = { ...invocation, writes: 0, isKilled: false, found: new Set(), shown: new Set() };
  trials = new Map();
  vi.useFakeTimers({
    now: at,
    toFake: ['Date', 'performance', 'setTimeout', 'clearTimeout', 'setInterval', 'clearInterval'],
  });
  const { code, out, err } = await ordealInProcess(folder, ...args).finally(() => vi.useRealTimers());
  report();
  if (current.isKilled)
    for (const kept of listKeptFolders(current)) {
      rmSync(kept, { recursive: true, force: true });
      if (existsSync(`${kept}.killed`)) renameSync(`${kept}.killed`, kept);
    }
  return { ...current, code: current.isKilled ? null : code, output: out + err, trials };
}
