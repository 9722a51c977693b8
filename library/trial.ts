/** `trial`: runs a whole trial from a user's test. */

import { writeSync } from 'node:fs';
import { url as debuggerUrl } from 'node:inspector';
import type { Model } from '../checker/models/user/user-model.ts';
import type { Verdict } from '../checker/verdict.ts';
import { openResultsDatabase } from '../history/store/results-database.ts';
import { appendTestedSystem, describeTestedSystem } from '../reports/tested-system.ts';
import { describePowerLoss } from '../reports/trial/sentence/power-loss.ts';
import { describeTrialVerdict } from '../reports/trial/sentence/verdict.ts';
import { printIfKilled } from '../runtime/process/print-if-killed.ts';
import { createSingleTrialOptions, withRunner } from '../series/runner.ts';
import type { TrialEvent } from '../series/summary.ts';
import type { AnySystem } from '../systems/define/system.ts';
import { InputError } from '../trial/input-error.ts';
import { whyNoFailFast, withFailFast } from '../trial/live/live-judge.ts';
import { applyProject, type ProjectFlags, specFieldsOf } from '../trial/project/project.ts';
import {
  BUILT_IN_DEFINITIONS,
  type Definitions,
  filesOf,
  withModel,
  withSystem,
  withWorkload,
} from '../trial/spec/definitions.ts';
import { parseDuration } from '../trial/spec/duration.ts';
import { fileStem, isFileName } from '../trial/spec/file-name.ts';
import { requireHoldTimeUsed } from '../trial/spec/hold-time.ts';
import { needsPrivateNetwork } from '../trial/spec/network.ts';
import { requireHostSupport } from '../trial/spec/possible-faults.ts';
import { freshSeed, parseSpec } from '../trial/spec/spec.ts';
import { setMountRoot } from '../trial/spec/system-faults.ts';
import { loadTrialData } from '../trial/trial-report.ts';
import type { Workload } from '../workload/workload.ts';
import { isSimulated } from '../world/name.ts';
import { OrdealError } from './ordeal-error.ts';

/**
 * As for `ordeal run`, ordeal.yaml supplies defaults for the system, its options, the workload, `model` and `expect`.
 */
export interface TrialOptions {
  /**
   * A system object, the path of a system file, or a built-in name. Paths inside an object are relative to the working
   * directory. Default: `raft`, the built-in cluster.
   */
  readonly system?: AnySystem | string;
  /** In place of `system`: a Maelstrom node, as its path or its command. */
  readonly node?: string;
  /** Values for the system's options, as with `--set`. */
  readonly options?: { readonly [name: string]: string | number | boolean };
  /** What clients do: a workload object, the path of a workload file, or a built-in name. Default: `register`. */
  readonly workload?: Workload | string;
  /** The model that judges the history: an object, a path or a name. Default: the workload's. */
  readonly model?: Model | string;
  /**
   * The consistency model to check: an isolation level, or `sequential-across-keys`, `sequential`, `read-your-writes`
   * or `monotonic-reads`. Commas separate several. Default: linearizability; for transactions, the system's level.
   */
  readonly expect?: string;
  /** How long a lease lasts, written like `time`; 0 for a lock that never expires. Default: the system's. */
  readonly holdTime?: string | number;
  /** The kinds of faults to inject. Default: partitions, kills, pauses and clocks, as far as the system allows. */
  readonly faults?: 'all' | 'none' | readonly string[];
  /** How long clients and faults run: `'20s'`, or milliseconds. Default: 20 s; longer if failovers are slow. */
  readonly time?: string | number;
  /** How long each fault lasts, written like `time`. Default: short and long ones. */
  readonly faultTime?: string | number;
  /** The date that simulated servers and programs see, as with `--date`. Default: `now`, rounded up to a full hour. */
  readonly date?: string;
  /** Ends the trial at its first violation. Default: `false`. */
  readonly failFast?: boolean;
  /** Size of the cluster. Default: the system's. */
  readonly nodes?: number;
  /** Concurrent clients. Default: 15. */
  readonly clients?: number;
  /** Operations per second across all clients; 0 for no limit. Default: 400, or the workload's. */
  readonly rate?: number;
  /** Whether `register` and `kv` delete keys. Default: `true` if the client has `delete`. */
  readonly deletes?: boolean;
  /** Determines every random choice. Default: random. */
  readonly seed?: number;
  /**
   * Where the nodes run. For the simulator, give a system with servers as a file or a name, not as an object. Default:
   * `'processes'`.
   */
  readonly world?: 'processes' | 'simulator';
  /** The results folder, which keeps trials and their reports. Default: `ordeal-data`. */
  readonly store?: string;
}

export interface PassedTrial {
  /** The trial's name in the results folder. */
  readonly trial: string;
  /** The seed that was used. */
  readonly seed: number;
  /** The verdict in words, as `ordeal run` prints it. */
  readonly sentence: string;
  /** Path of the HTML page; null if none could be written. */
  readonly report: string | null;
  /** What the checker found, as data. */
  readonly verdict: Verdict;
}

const KILLED_MESSAGE =
  "ordeal: broken: this process was killed during a trial, or a client's native addon crashed. " +
  'If trial() is given files instead of objects, it survives a crash and names the cause.';

/**
 * Runs a trial and resolves if it passes. Rejects with OrdealError for any other outcome, and InputError for wrong
 * options.
 */
export async function trial(options: TrialOptions = {}): Promise<PassedTrial> {
  const {
    faults,
    time,
    faultTime,
    holdTime,
    failFast,
    rate,
    node: _node,
    store: directory = 'ordeal-data',
    ...rest
  } = options;
  const targetFields = await resolveTarget(options);
  setMountRoot(directory);
  const spec = parseSpec({
    ...rest,
    seed: options.seed ?? freshSeed(),
    ...targetFields,
    ...(faults !== undefined && { faults: faults === 'none' ? [] : [faults].flat() }),
    ...(time !== undefined && { timeMs: parseDurationOption('time', time) }),
    ...(faultTime !== undefined && { faultTimeMs: Array(2).fill(parseDurationOption('faultTime', faultTime)) }),
    ...(holdTime !== undefined && { holdMs: parseDurationOption('holdTime', holdTime) }),
    ...(rate !== undefined && { ratePerSecond: rate }),
  });
  requireHoldTimeUsed(spec);
  const objectRoles = (['system', 'workload', 'model'] as const).filter((role) => typeof options[role] === 'object');
  if (objectRoles.length > 0 && needsPrivateNetwork(spec))
    throw new InputError(
      `a trial in network namespaces runs in another process, so give the ${objectRoles[0]} as the path of its file instead of an object`,
    );
  requireHostSupport(spec);
  const failFastWarning = failFast ? whyNoFailFast(spec) : null;
  if (failFastWarning !== null) console.warn(`ordeal: ${failFastWarning}`);
  const database = openResultsDatabase(directory, 'write');
  // A user's files normally run in a child process. But objects cannot be sent there, and a debugger would not follow.
  const hasObjects = objectRoles.length > 0;
  // True in the simulator, where a trial needs no ports and leaves nothing behind.
  const inProcess = hasObjects || filesOf(spec).length === 0 || isSimulated(spec) || debuggerUrl() !== undefined;
  const cancelMessage = hasObjects && !isSimulated(spec) ? printIfKilled(KILLED_MESSAGE) : () => {};
  try {
    const onEvent = (event: TrialEvent): void => {
      // The caller's process is ending, so nobody could catch an error.
      if (inProcess && 'fatal' in event) writeSync(2, `ordeal: broken: ${event.fatal.summary}\n`);
    };
    const settings = { ...createSingleTrialOptions(), store: database, failFast, onEvent };
    const { stored } = await withRunner({ inProcess, showsOutput: true }, (runner) =>
      runner.record(failFast ? withFailFast(spec) : spec, settings),
    );
    const { id, reportPath } = stored;
    const data = loadTrialData(database, id);
    const { verdict } = data;
    const sentence = [describeTrialVerdict(data), ...describePowerLoss(data)].join(' ');
    if (verdict.outcome !== 'pass')
      throw new OrdealError(
        appendTestedSystem(sentence, describeTestedSystem(spec)),
        verdict,
        verdict.outcome,
        reportPath,
      );
    return { trial: id, seed: spec.seed, sentence, report: reportPath, verdict };
  } finally {
    cancelMessage();
    database.close();
  }
}

/** Combines the options with ordeal.yaml into the fields of the spec that say what is tested. */
async function resolveTarget({ system, node, workload, model, options: systemOptions, expect }: TrialOptions) {
  let definitions = BUILT_IN_DEFINITIONS;
  /**
   * Adds an object to the definitions, and returns its name. If that name looks like a built-in or a file, it is stored
   * as "your NAME", so that a later command cannot confuse the two.
   */
  const register = <T extends { readonly name?: string }>(
    role: 'system' | 'workload' | 'model',
    given: T | string | undefined,
    define: (name: string, value: T) => Definitions,
  ): string | undefined => {
    if (typeof given !== 'object') return given;
    const declaredName = given.name ?? `your ${role}`;
    const name =
      BUILT_IN_DEFINITIONS[`${role}s`].has(declaredName) || isFileName(declaredName)
        ? `your ${fileStem(declaredName)}`
        : declaredName;
    definitions = define(name, given);
    return name;
  };
  const names = {
    system: register('system', system, (name, value) => withSystem(definitions, name, value, process.cwd())),
    workload: register('workload', workload, (name, value) => withWorkload(definitions, name, value)),
    model: register('model', model, (name, value) => withModel(definitions, name, value)),
  };
  const target = await applyProject<ProjectFlags>(
    { ...names, node, set: systemOptions, expect, definitions },
    'trial()',
  );
  return specFieldsOf(target);
}

function parseDurationOption(option: string, time: string | number): number {
  const milliseconds = typeof time === 'number' ? time : parseDuration(time);
  if (milliseconds === null)
    throw new InputError(`${option}: "${time}" is not a duration; write for example "500ms", "30s" or "5m"`);
  return milliseconds;
}
