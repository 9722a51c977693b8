/**
 * Runs and judges one simulated trial in memory. Nothing is written, because hunts (searches with random trials) and
 * shrinking run thousands of trials and store only the interesting ones.
 *
 * Four layers wrap `simulateOnce`, outermost first: the choice of environment variables; the fallback from large values
 * to plain ones; the preflight, a fault-free run which checks that client and store work together; and the detection
 * of infinite loops.
 */

import path from 'node:path';
import { because, hasReason, ReasonError, reasonFor } from '../history/reasons/reason.ts';
import { MemoryRecorder } from '../history/store/memory-recorder.ts';
import { startWatchdog } from '../runtime/user-code/watchdog.ts';
import type { RunningSystem, SystemRun } from '../systems/running-system.ts';
import { LoopGuard } from '../world/simulator/loop-guard.ts';
import { explainNondeterminism } from '../world/simulator/programs/nondeterminism.ts';
import type { TraceEvent } from '../world/simulator/trace.ts';
import { describeFirstDifference } from '../world/simulator/trace-difference.ts';
import { summarizeClientMethods } from './client-methods.ts';
import { simulateInMatchingEnvironment } from './environment/rerun.ts';
import { InputError } from './input-error.ts';
import { simulateWithValueFallback } from './large-values/fallback.ts';
import type { Driver } from './phases/driver.ts';
import type { PreflightResult } from './phases/preflight.ts';
import { projectRoot } from './project/root.ts';
import type { SimulatedTrial, SimulateOptions } from './simulated.ts';
import { type Definitions, filesOf, systemOf } from './spec/definitions.ts';
import type { CompleteSpec } from './spec/schema.ts';
import { hasPickedOperations } from './spec/script.ts';
import { nodesOf, parseSpec } from './spec/spec.ts';
import { trialTraits } from './spec/traits.ts';
import { startSystem } from './start-system.ts';
import { TrialRun } from './trial-run.ts';
import { isSanitizerReport, markAlsoVacuous } from './verdict/sanitizer-reports.ts';

export type { SimulatedTrial, SimulateOptions };

/**
 * Runs a simulated trial. The same spec gives the same trace hash, whatever the options. Throws InputError if the
 * simulator does not support a fault.
 */
export function simulateTrial(spec: CompleteSpec, options: SimulateOptions = {}): Promise<SimulatedTrial> {
  return simulateInMatchingEnvironment(spec, options, (adjustedOptions) =>
    simulateWithValueFallback(spec, adjustedOptions, simulateWithPreflight),
  );
}

async function simulateWithPreflight(spec: CompleteSpec, options: SimulateOptions): Promise<SimulatedTrial> {
  let preflight: SimulatedPreflight | undefined;
  const unjudged = await simulateWithLoopDetection(spec, options, async (system) => {
    // No separate preflight is needed if connecting already shows that the store works, or if the trial includes one.
    preflight =
      system.connectingProvesService || trialTraits(spec).startsFaultFree ? undefined : await getCachedPreflight(spec);
    return (driver) => driver.start(preflight?.result);
  });
  const trial = await judgeRun(unjudged, options);
  // A shrunk trial asks only whether its own operations still fail.
  const isShrunk = hasPickedOperations(spec) || spec.idle;
  if (preflight?.failed === undefined || isShrunk || outranksPreflight(trial, preflight.failed)) return trial;
  const { traceHash, events, marks, loadedFiles } = trial;
  const verdict = adoptVacuity(preflight.failed, trial);
  return { ...preflight.failed, verdict, traceHash, events, marks, loadedFiles, onlyPreflightFailed: true };
}

/** Sanitizers' reports may be in every run, so they must not displace another finding. */
function outranksPreflight(trial: SimulatedTrial, preflight: SimulatedTrial): boolean {
  const { outcome } = trial.verdict;
  if (hasOnlySanitizerReports(preflight)) return outcome === 'violation' || outcome === 'broken';
  return outcome === 'violation' && !hasOnlySanitizerReports(trial);
}

/** The preflight's verdict. Beside mere reports, it is the trial that decides whether enough was tested. */
function adoptVacuity(preflight: SimulatedTrial, trial: SimulatedTrial): SimulatedTrial['verdict'] {
  const { verdict } = preflight;
  if (!hasOnlySanitizerReports(preflight) || hasReason(verdict, 'also-broken')) return verdict;
  if (trial.verdict.outcome === 'vacuous') return { ...verdict, ...markAlsoVacuous(trial.verdict) };
  return hasReason(verdict, 'also-vacuous') ? { ...verdict, reasons: [], codedReasons: [] } : verdict;
}

const hasOnlySanitizerReports = ({ verdict: { anomalies } }: SimulatedTrial): boolean =>
  anomalies.length > 0 && anomalies.every(isSanitizerReport);

type UnjudgedRun = Awaited<ReturnType<typeof simulateOnce>>;

async function judgeRun(
  { running, recorder, offered, ...unjudged }: UnjudgedRun,
  options: SimulateOptions = {},
): Promise<SimulatedTrial> {
  const recording = recorder.recording();
  const verdict = await running.conclude(recording.operations, options.signal?.aborted ?? false);
  return {
    ...unjudged,
    verdict,
    recording,
    methods: summarizeClientMethods(offered, recording.operations),
    batch: () => recorder.batch(),
    drive: running.result,
    faults: recording.faults,
  };
}

type PrepareStart = (system: RunningSystem) => Promise<(driver: Driver) => void>;

const ATTEMPTS_MAX = 5;
const STUCK_AFTER_MS = 300;

/** Simulates again if virtual time stopped advancing. If it stops twice at the same moment, some code loops forever. */
async function simulateWithLoopDetection(spec: CompleteSpec, options: SimulateOptions, start: PrepareStart) {
  const userFolders = filesOf(spec).map((file) => path.dirname(file.path));
  const folders = userFolders.length > 0 ? userFolders : [projectRoot()];
  let suspectedAt: number | null = null;
  for (let attempt = 1; ; attempt++) {
    const guard: LoopGuard = new LoopGuard(suspectedAt);
    const watch = attempt === 1 ? null : startWatchdog({ afterMs: STUCK_AFTER_MS, folders, isFatal: false });
    await watch?.ready;
    const unjudged = await simulateOnce(spec, options, guard, start).finally(watch?.stop);
    const { standstill } = guard;
    if (standstill === null || attempt === ATTEMPTS_MAX) return unjudged;
    if (standstill.at === suspectedAt) {
      const { at, node } = standstill;
      const place = watch?.lastLocation() ?? 'an unknown line';
      const reason = node === null ? because('code-looped', { place }) : because('node-looped', { node, place });
      // This replaces the error with which the guard broke out.
      unjudged.running.failures.splice(-1, 1, { at, reason, detail: node === null ? null : { node } });
      return { ...unjudged, traceHash: guard.traceBefore };
    }
    suspectedAt = standstill.at;
  }
}

async function simulateOnce(spec: CompleteSpec, options: SimulateOptions, guard: LoopGuard, start: PrepareStart) {
  const recorder = new MemoryRecorder();
  const running = new TrialRun(spec, recorder, options.details);
  let run: SystemRun | null = null;
  try {
    const watchOptions = {
      recordMessages: options.details !== false,
      invariants: spec.check.invariants,
      guard,
      debug: options.debug,
      signal: options.signal,
      listsFiles: options.listsFiles,
      ...(options.trace && { trace: options.trace }),
    };
    run = await startSystem(spec, options.nodeFiles ?? '', running.observer, watchOptions, options.inherited);
    await running.drive(run, options, await start(run.system));
  } catch (error) {
    if (error instanceof InputError) {
      await run?.stop();
      throw error;
    }
    // A start that was interrupted has not failed.
    if (run !== null || !options.signal?.aborted) running.recordFailure(0, reasonFor(error));
  }
  const virtualNs = run?.system.world.clock.now() ?? 0;
  const traceHash = run?.simulated?.traceHash() ?? '';
  const events = run?.simulated?.events() ?? 0;
  const loadedFiles = run?.simulated?.loadedFiles?.();
  const io = run?.simulated?.io?.();
  await run?.stop();
  const marks = run?.simulated?.marks() ?? {};
  const { version, operations: offered = systemOf(spec).operations } = run?.system ?? {};
  return { running, recorder, traceHash, events, virtualNs, loadedFiles, io, marks, version, offered };
}

interface SimulatedPreflight {
  /** Undefined if a node crashed. */
  readonly result: PreflightResult | undefined;
  /** Set if it had a violation or a malformed answer. A trial without a violation then reports the preflight. */
  readonly failed?: SimulatedTrial;
}

const preflights = new WeakMap<Definitions, Map<string, Promise<SimulatedPreflight>>>();

/**
 * Simulated faults begin with the first event, so the preflight is a separate, fault-free simulation. All seeds share
 * its result.
 */
function getCachedPreflight(spec: CompleteSpec): Promise<SimulatedPreflight> {
  const { system, options, workload, model, expect, holdMs, nodes, startMs, recoveryMs, definitions } = spec;
  const programs = { system, options, environment: spec.environment, definitions };
  const tested = { ...programs, workload, model, expect, holdMs, nodes, startMs, recoveryMs };
  const cache = preflights.get(definitions) ?? new Map<string, Promise<SimulatedPreflight>>();
  const cacheKey = JSON.stringify(tested);
  const result =
    cache.get(cacheKey) ??
    simulatePreflight(parseSpec({ ...tested, seed: 0, world: 'simulator', faults: [], check: { invariants: false } }));
  preflights.set(definitions, cache.set(cacheKey, result));
  return result;
}

async function simulatePreflight(spec: CompleteSpec): Promise<SimulatedPreflight> {
  const run = (options: SimulateOptions = {}) =>
    simulateWithLoopDetection(spec, options, async () => (driver) => driver.startPreflightOnly());
  const trial = systemOf(spec).runsPrograms ? await checkDeterminism(spec, run) : await judgeRun(await run());
  const { servingNodeCounts, clientMismatch } = trial.drive ?? {};
  if (clientMismatch !== undefined) return { result: { clientMismatch } };
  return { result: servingNodeCounts && { servingNodeCounts }, ...(hasFailed(trial) && { failed: trial }) };
}

const hasFailed = ({ verdict }: SimulatedTrial): boolean =>
  verdict.outcome === 'violation' || hasReason(verdict, 'answer-malformed');

/** A runtime may fill its caches in the first run, and a trial on another thread may still do so during the second. */
const WARM_UPS_MAX = 2;

/**
 * Runs ordinary programs until two runs in a row are the same, and returns a run that failed if there is one. Throws
 * the reason if the simulator cannot run them, or if they still differ after the warm-up.
 */
async function checkDeterminism(
  spec: CompleteSpec,
  run: (options: SimulateOptions) => Promise<UnjudgedRun>,
): Promise<SimulatedTrial> {
  let previousTrace: TraceEvent[] = [];
  for (let earlierRuns = 0; ; earlierRuns++) {
    const trace: TraceEvent[] = [];
    const unjudged = await run({ trace: (event) => trace.push(event), listsFiles: earlierRuns > WARM_UPS_MAX });
    const { failures } = unjudged.running;
    const refusal = failures.find(({ reason }) => ['program-unfit', 'program-ran-away'].includes(reason.code));
    if (refusal !== undefined) throw new ReasonError(refusal.reason);
    const trial = await judgeRun(unjudged);
    // A crash in a later run alone may come from what the first has left behind.
    if (failures.length > 0 ? earlierRuns === 0 : hasFailed(trial)) return trial;
    const difference = describeFirstDifference(previousTrace, trace, nodesOf(spec));
    if (difference === null) return trial;
    if (failures.length > 0 || earlierRuns > WARM_UPS_MAX)
      throw new ReasonError(await explainNondeterminism(difference, unjudged.loadedFiles));
    previousTrace = trace;
  }
}
