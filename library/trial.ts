/** `trial`: runs a whole trial from a user's test. */

import type { Model } from '../checker/models/own-model.ts';
import { openStore } from '../history/store/store.ts';
import { powerLossNotes } from '../reports/trial/sentence/power-loss.ts';
import { verdictSentence } from '../reports/trial/sentence/sentence.ts';
import { SEED_MAX } from '../seed/draw.ts';
import type { System } from '../systems/define/system.ts';
import { InputError } from '../trial/input-error.ts';
import { runTrial, type TrialResult } from '../trial/run.ts';
import type { Named } from '../trial/spec/definitions.ts';
import { BUILT_IN, withModel, withSystem, withWorkload } from '../trial/spec/definitions.ts';
import { parseDuration } from '../trial/spec/duration.ts';
import { isFileName } from '../trial/spec/file-name.ts';
import { requireEquipment } from '../trial/spec/possible-faults.ts';
import { parseSpec } from '../trial/spec/spec.ts';
import { withFile } from '../trial/spec/user-files.ts';
import { trialData } from '../trial/trial-report.ts';
import type { Workload } from '../workload/workload.ts';
import { OrdealError } from './failure.ts';

export interface TrialOptions {
  /** A system object, the path of a system file, or "raft". Paths inside an object are relative to the working directory. */
  readonly system: System | string;
  /** Values for the system's options. */
  readonly options?: { readonly [name: string]: string | number | boolean };
  /** Default: "register". */
  readonly workload?: Workload | string;
  /** Judges the history in place of the workload's own model. */
  readonly model?: Model | string;
  /** The promise to check: an isolation level, or `sequential`, `read-your-writes` or `monotonic-reads`. Commas separate several. */
  readonly expect?: string;
  /** Kinds of faults, "all" or "none". Default: partitions, kills, pauses and clocks, as far as the system allows. */
  readonly faults?: 'all' | 'none' | readonly string[];
  /** How long clients and faults run: "20s", or milliseconds. Default: 20 s. */
  readonly time?: string | number;
  /** How long each fault lasts. Default: short and long ones. */
  readonly faultTime?: string | number;
  /** Ends a trial on processes at its first violation. */
  readonly failFast?: boolean;
  readonly nodes?: number;
  readonly clients?: number;
  /** Operations per second across all clients; 0 for no limit. Default: 400. */
  readonly rate?: number;
  /** Determines every random choice. Default: random. */
  readonly seed?: number;
  /** Only the built-in cluster runs in the simulator. */
  readonly world?: 'processes' | 'simulator';
  /** Directory of the store. Default: "ordeal-data". */
  readonly store?: string;
}

export interface PassedTrial extends Pick<TrialResult, 'verdict'> {
  /** The trial's name in the store. */
  readonly trial: string;
  readonly seed: number;
  readonly sentence: string;
  readonly report: string | null;
}

/** Runs a trial and resolves if it passes. Rejects with OrdealError for any other outcome, and InputError for wrong options. */
export async function trial(options: TrialOptions): Promise<PassedTrial> {
  const {
    system,
    workload = 'register',
    model,
    faults,
    time,
    faultTime,
    failFast = false,
    rate,
    store: directory = 'ordeal-data',
    ...rest
  } = options;
  const spec = parseSpec({
    seed: Math.floor(Math.random() * Math.min(1e9, SEED_MAX)),
    ...rest,
    ...(await subjectOf(system, workload, model)),
    ...(faults !== undefined && {
      faults: faults === 'all' ? ['all'] : faults === 'none' ? [] : [...faults],
    }),
    ...(time !== undefined && { timeMs: millisecondsOf(time) }),
    ...(faultTime !== undefined && { faultTimeMs: [faultTime, faultTime].map(millisecondsOf) }),
    ...(rate !== undefined && { ratePerSecond: rate }),
  });
  requireEquipment(spec);
  const store = openStore(directory, 'write');
  try {
    const { id, verdict, reportPath } = await runTrial(spec, { store, failFast });
    const data = trialData(store, id);
    const sentence = [verdictSentence(data), ...powerLossNotes(data)].join(' ');
    if (verdict.outcome !== 'pass') throw new OrdealError(sentence, verdict, verdict.outcome, reportPath);
    return { trial: id, seed: spec.seed, sentence, report: reportPath, verdict };
  } finally {
    store.close();
  }
}

/** An object with a built-in name is stored as "your NAME", so that a later command cannot take ours for it. */
async function subjectOf(system: System | string, workload: Workload | string, model?: Model | string): Promise<Named> {
  let definitions = BUILT_IN;
  const names: { [role: string]: string } = {};
  for (const [role, given] of [
    ['system', system],
    ['workload', workload],
    ['model', model],
  ] as const) {
    if (given === undefined) continue;
    const own = typeof given === 'string' ? given : (given.name ?? `your ${role}`);
    const name = typeof given !== 'string' && BUILT_IN[`${role}s`].has(own) ? `your ${own}` : own;
    names[role] = name;
    if (typeof given === 'string')
      definitions = isFileName(name) ? await withFile(definitions, role, name) : definitions;
    else if (role === 'system') definitions = withSystem(definitions, name, given, process.cwd());
    else
      definitions = role === 'workload' ? withWorkload(definitions, name, given) : withModel(definitions, name, given);
  }
  return { ...names, definitions };
}

function millisecondsOf(time: string | number): number {
  const milliseconds = typeof time === 'number' ? time : parseDuration(time);
  if (milliseconds === null)
    throw new InputError(`time: "${time}" is not a duration; write for example "500ms", "30s" or "5m"`);
  return milliseconds;
}
