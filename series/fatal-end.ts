/**
 * A user's client runs in the process of its trial, and can end or block that process: by a crash in a native addon, by
 * `process.exit`, or by an endless loop. The trial is then stored as broken, by the process itself if it still can, and
 * otherwise by its parent. The trial's watchdog stops the nodes.
 */

import { countHistory } from '../checker/statistics.ts';
import type { Verdict } from '../checker/verdict.ts';
import { because, buildVerdictReasons, type Reason } from '../history/reasons/reason.ts';
import type { ResultsDatabase } from '../history/store/results-database.ts';
import { onForeignExit } from '../runtime/user-code/foreign-exit.ts';
import { onEndlessLoop } from '../runtime/user-code/watchdog.ts';
import { BUILT_IN_DEFINITIONS } from '../trial/spec/definitions.ts';
import type { CompleteSpec } from '../trial/spec/schema.ts';
import { parseStoredVerdict, saveVerdictAndFinish } from '../trial/stored.ts';
import { writeReport } from '../trial/trial-report.ts';
import { findViolationBeforeExit } from '../trial/verdict/abrupt-end.ts';
import { traitsOf } from '../world/traits.ts';
import { type RecordedTrial, summaryOf } from './summary.ts';

/** Loading a large library may keep a busy machine in one call for seconds. */
const LOOP_MS_MIN = 5000;
/** The signals by which native code crashes. */
const CRASHES = ['SIGSEGV', 'SIGABRT', 'SIGBUS', 'SIGILL', 'SIGFPE', 'SIGTRAP'];

export interface FatalWatch {
  /** Call this before judging, which has a time limit of its own. */
  allowLoops(): void;
  stop(): void;
}

/** Calls `tell`, which cannot wait for anything, just before the user's code ends this process. A loop ends it, too. */
export function watchUserCode(spec: CompleteSpec, tell: (reason: Reason) => void): FatalWatch {
  const ignoreExit = onForeignExit((code, place) => tell(because('code-exited', { code, place })));
  const mayLoop =
    traitsOf(spec).hasRealTime &&
    !(BUILT_IN_DEFINITIONS.systems.has(spec.system) && BUILT_IN_DEFINITIONS.workloads.has(spec.workload));
  const limitMs = Math.max(LOOP_MS_MIN, spec.recoveryMs);
  const looped = (place: string): void => {
    ignoreExit();
    tell(because('code-stuck', { place, seconds: limitMs / 1000 }));
  };
  const allowLoops = mayLoop ? onEndlessLoop(limitMs, looped) : () => {};
  return {
    allowLoops,
    stop() {
      allowLoops();
      ignoreExit();
    },
  };
}

/**
 * Why a trial's process ended without a result. `how` is "signal SIGSEGV" or "exit code 1", and `words` is what it
 * printed last.
 */
export function reasonForDeath(how: string, words = ''): Reason {
  if (how === 'signal SIGALRM') return because('code-blocked');
  const isCrash = CRASHES.some((signal) => how === `signal ${signal}`);
  return isCrash
    ? because('process-crashed', { name: how, words })
    : because('item-exited', { name: how, cause: words });
}

/**
 * Stores a trial as broken, unless it has ended already, and writes its report. If its spec is given as `loaded`, a
 * contradiction among the answers so far makes it a violation instead.
 */
export function endAsBroken(store: ResultsDatabase, id: string, reason: Reason, loaded?: CompleteSpec): RecordedTrial {
  const { state, spec } = store.getTrial(id);
  if (state !== 'finished') {
    const operations = [...store.readOperations(id)];
    const statistics = { ...countHistory(operations), concurrencyMax: 0, steps: 0, ms: 0 };
    const nothing = { anomalies: [], keys: [], statistics, ...buildVerdictReasons([reason]) };
    const verdict: Verdict = { outcome: 'broken', valid: 'unknown', model: 'auto', ...nothing };
    const violation = loaded && findViolationBeforeExit(loaded, operations, reason);
    saveVerdictAndFinish(store, id, violation ?? verdict, operations);
  }
  const trial = store.getTrial(id);
  const ran = { verdict: parseStoredVerdict(trial), faults: store.readFaults(id), virtualNs: trial.durationNs ?? 0 };
  const recording = { operations: store.readOperations(id) };
  return {
    ...summaryOf(spec as unknown as CompleteSpec, { ...ran, recording, traceHash: trial.traceHash, marks: {} }),
    stored: { id, ...writeReport(store, id), interrupted: false, recordingNs: 0 },
  };
}
