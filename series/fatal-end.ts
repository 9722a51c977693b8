/**
 * A user's client runs in the process of its trial, and can end or block that process: by a crash in a native addon, by
 * `process.exit`, or by an endless loop. The trial is then stored as broken, by the process itself if it still can, and
 * otherwise by its parent. The trial's watchdog stops the nodes.
 */

import { countHistory } from '../checker/statistics.ts';
import type { Verdict } from '../checker/verdict.ts';
import { because, buildVerdictReasons, type Reason } from '../history/reasons/reason.ts';
import { nodeFilesOf } from '../history/store/node-files.ts';
import type { ResultsDatabase } from '../history/store/results-database.ts';
import { onForeignExit } from '../runtime/user-code/foreign-exit.ts';
import { onEndlessLoop } from '../runtime/user-code/watchdog.ts';
import { maskNodeFiles } from '../trial/masking/node-files.ts';
import { maskVerdict } from '../trial/masking/record.ts';
import { BUILT_IN_DEFINITIONS } from '../trial/spec/definitions.ts';
import type { CompleteSpec } from '../trial/spec/schema.ts';
import { parseStoredVerdict, saveVerdictAndFinish } from '../trial/stored.ts';
import { writeReport } from '../trial/trial-report.ts';
import { findViolationBeforeExit } from '../trial/verdict/abrupt-end.ts';
import { isSimulated } from '../world/name.ts';
import { type RecordedTrial, summarizeTrial } from './summary.ts';

/** Loading a large library may keep a busy machine in one call for seconds. */
const LOOP_MS_MIN = 5000;
/** The signals by which native code crashes. */
const CRASH_SIGNALS = ['SIGSEGV', 'SIGABRT', 'SIGBUS', 'SIGILL', 'SIGFPE', 'SIGTRAP'];

export interface FatalWatch {
  /** Turns off the detection of endless loops. Call this before judging, which has a time limit of its own. */
  allowLoops(): void;
  stop(): void;
}

/**
 * Calls `onFatal` just before the user's code ends this process, so `onFatal` must be synchronous. An endless loop is
 * detected, and ends the process too.
 */
export function watchUserCode(spec: CompleteSpec, onFatal: (reason: Reason) => void): FatalWatch {
  const stopWatchingExit = onForeignExit((code, location) =>
    onFatal(because('code-exited', { code, place: location })),
  );
  // Loops are watched for only on real processes, and only if the system or the workload is the user's.
  const mayLoop =
    !isSimulated(spec) &&
    !(BUILT_IN_DEFINITIONS.systems.has(spec.system) && BUILT_IN_DEFINITIONS.workloads.has(spec.workload));
  const limitMs = Math.max(LOOP_MS_MIN, spec.recoveryMs);
  const onLoop = (location: string): void => {
    stopWatchingExit();
    onFatal(because('code-stuck', { place: location, seconds: limitMs / 1000 }));
  };
  const allowLoops = mayLoop ? onEndlessLoop(limitMs, onLoop) : () => {};
  return {
    allowLoops,
    stop() {
      allowLoops();
      stopWatchingExit();
    },
  };
}

/** Why a trial's process ended without a result. `exitReason` is, for example, "signal SIGSEGV" or "exit code 1". */
export function explainProcessExit(exitReason: string, stderrTail = ''): Reason {
  if (exitReason === 'signal SIGALRM') return because('code-blocked');
  const isCrash = CRASH_SIGNALS.some((signal) => exitReason === `signal ${signal}`);
  return isCrash
    ? because('process-crashed', { name: exitReason, words: stderrTail })
    : because('item-exited', { name: exitReason, cause: stderrTail });
}

/**
 * Stores a trial as broken, unless it has ended already, and writes its report. With `loadedSpec`, the history so far
 * is checked first, and an inconsistent one makes the trial a violation instead.
 */
export function endAsBroken(
  database: ResultsDatabase,
  id: string,
  reason: Reason,
  loadedSpec?: CompleteSpec,
): RecordedTrial {
  const { state, spec } = database.getTrial(id);
  if (state !== 'finished') {
    const operations = [...database.readOperations(id)];
    const statistics = { ...countHistory(operations), concurrencyMax: 0, steps: 0, ms: 0 };
    const emptyVerdict = { anomalies: [], keys: [], statistics, ...buildVerdictReasons([reason]) };
    const verdict: Verdict = { outcome: 'broken', valid: 'unknown', model: 'auto', ...emptyVerdict };
    const violation = loadedSpec && findViolationBeforeExit(loadedSpec, operations, reason);
    saveVerdictAndFinish(database, id, maskVerdict(violation ?? verdict), operations);
    maskNodeFiles(nodeFilesOf(database.directory, id));
  }
  const trial = database.getTrial(id);
  const finished = {
    verdict: parseStoredVerdict(trial),
    faults: database.readFaults(id),
    virtualNs: trial.durationNs ?? 0,
  };
  const recording = { operations: database.readOperations(id), nodeEvents: database.readNodeEvents(id) };
  return {
    ...summarizeTrial(spec as unknown as CompleteSpec, {
      ...finished,
      recording,
      traceHash: trial.traceHash,
      marks: {},
    }),
    stored: { id, ...writeReport(database, id), interrupted: false, recordingNs: 0 },
  };
}
