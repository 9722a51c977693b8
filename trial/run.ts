/** Runs one trial, and stores its record and its verdict. The report is a later step (trial-report.ts). */

import { mkdirSync, rmSync } from 'node:fs';
import type { Verdict } from '../checker/verdict.ts';
import type { Json } from '../history/operation.ts';
import { because, reasonFor } from '../history/reasons/reason.ts';
import { emptyBatch } from '../history/store/batch.ts';
import { withReserve } from '../history/store/disk-space.ts';
import { MemoryRecorder } from '../history/store/memory-recorder.ts';
import { nodeFilesOf } from '../history/store/node-files.ts';
import { type Recorder, startRecorder } from '../history/store/recorder.ts';
import type { ResultsDatabase } from '../history/store/results-database.ts';
import { createDiskFullError, isDiskFullError } from '../history/store/store-error.ts';
import { maskSecrets } from '../runtime/secrets/mask.ts';
import type { SystemRun } from '../systems/running-system.ts';
import { flushOutputFiles } from '../world/processes/supervisor/output-file.ts';
import type { NativeCode } from '../world/simulator/servers/io/native-code.ts';
import { type ClientMethods, summarizeClientMethods } from './client-methods.ts';
import { findNondeterminism, type TrialIdentity, toComparedRun } from './determinism.ts';
import { distrustFailuresWithoutSpace, watchDisk } from './disk-watch.ts';
import { recordEnvironment } from './environment/record.ts';
import { failsByChance } from './environment/rerun.ts';
import { selectIoEvents } from './io/select.ts';
import { maskEventStacks, maskIoEvents } from './masking/io-events.ts';
import { maskNodeFiles } from './masking/node-files.ts';
import type { DriveResult } from './phases/driver.ts';
import { collectProvenance, projectCommit } from './provenance.ts';
import { RelativePaths } from './relative-paths.ts';
import type { ReplDriver } from './repl/driver.ts';
import { saveMessages } from './save-messages.ts';
import { assessShapePreflight } from './shapes/assess-preflight.ts';
import { fitSpec } from './shapes/limits.ts';
import { shapesOf, withShapes } from './shapes/shapes.ts';
import { type SimulatedTrial, simulateTrial } from './simulate.ts';
import { systemOf } from './spec/definitions.ts';
import { isFileName } from './spec/file-name.ts';
import type { CompleteSpec } from './spec/schema.ts';
import { nodesOf } from './spec/spec.ts';
import { storeKeyOf } from './spec/store-key.ts';
import { trialTraits } from './spec/traits.ts';
import { storedFilesOf } from './spec/user-files.ts';
import { startSystem } from './start-system.ts';
import { type DriveOptions, TrialRun } from './trial-run.ts';
import { reviseVerdict } from './verdict/revisions.ts';

export interface RunOptions extends DriveOptions {
  readonly store: ResultsDatabase;
  /** Set by the `ordeal cluster` REPL, whose commands replace the workload and the fault schedule. */
  readonly replDriver?: ReplDriver;
  /**
   * Keeps the record in memory, and stores only the faults unless the trial fails. That spares a thread, but a crash
   * loses the record.
   */
  readonly storesOnlyFailure?: boolean;
  /** Says what started the trial. It is stored with the trial's provenance. */
  readonly origin?: { readonly [name: string]: Json };
  /** An unrecorded run of the same spec. A violation is compared with it, which spares a further run. */
  readonly earlier?: TrialIdentity;
  /** Called with the trial's name once the trial is registered in the database. */
  readonly onBegan?: (id: string) => void;
  /** Called once a system on processes has been stopped, before its history is judged. */
  readonly onStopped?: () => void;
  /** Called before each rerun that tests which environment variables a simulated trial depends on. */
  readonly onEnvironmentRerun?: () => void;
  /** Called for a violation of simulated servers. */
  readonly onReplayable?: (input: ReplayInput) => void;
  /** Gets the violations that the stored one has displaced, such as that of a simulated preflight. */
  readonly onDisplaced?: (runs: readonly SimulatedTrial[]) => void;
}

/** What it takes to replay a violation of simulated servers for its stacks. */
export interface ReplayInput extends Pick<SimulatedTrial, 'traceHash'> {
  readonly spec: CompleteSpec;
  readonly inherited: SimulatedTrial['inherited'];
  readonly nativeCode: NativeCode;
  readonly isPreflight?: boolean;
}

/** A run may have had smaller shapes of data, or another network. Its record and its replay must too. */
function toSpecAsRun(given: CompleteSpec, { fittedSpec, network }: SimulatedTrial): CompleteSpec {
  const spec = fittedSpec === undefined ? given : withShapes(given, shapesOf(fittedSpec));
  return network === undefined ? spec : { ...spec, network };
}

/** Undefined unless the run has noted its native code, as simulated servers do in a run with details. */
export function buildReplayInput(spec: CompleteSpec, run: SimulatedTrial): ReplayInput | undefined {
  const { nativeCode, inherited, traceHash, preflight } = run;
  if (nativeCode === undefined) return undefined;
  // All seeds share a preflight, so it always has this process's variables.
  return preflight
    ? { ...preflight, inherited: undefined, nativeCode, isPreflight: true }
    : { spec: toSpecAsRun(spec, run), inherited, traceHash, nativeCode };
}

export interface TrialResult {
  readonly id: string;
  readonly verdict: Verdict;
  readonly interrupted: boolean;
  readonly traceHash: string | null;
  /** The trial's duration on its world's clock, and the time spent recording. */
  readonly durationNs: number;
  readonly recordingNs: number;
  /** Coverage counters: how often each named situation occurred. */
  readonly marks: { readonly [name: string]: number };
  readonly methods: ClientMethods;
}

/** A trial's result before its verdict is stored. */
type FinishedRun = Pick<TrialResult, 'verdict' | 'traceHash' | 'durationNs' | 'recordingNs' | 'marks' | 'methods'> & {
  /** Runs once the verdict is stored. */
  readonly tidyUp?: () => void;
  readonly drive?: DriveResult | null;
};

/**
 * Runs a trial. Throws InputError if the world does not support a fault. Any other problem is stored as the trial's
 * outcome.
 */
export async function runTrial(spec: CompleteSpec, options: RunOptions): Promise<TrialResult> {
  const { store } = options;
  const files = storedFilesOf(spec);
  const { name, roles, hasClientProgram } = systemOf(spec);
  const id = store.createTrial({
    spec: spec as unknown as Json,
    seed: spec.seed,
    system: spec.system,
    world: spec.world,
    workload: spec.workload,
    nodes: options.replDriver?.members() ?? nodesOf(spec).slice(0, spec.nodes),
    startedAt: Date.now(),
    provenance: {
      ...collectProvenance(),
      storeKey: storeKeyOf(spec),
      ...(files.length > 0 && { files, projectCommit: projectCommit() }),
      ...(isFileName(spec.system) && { systemName: name }),
      ...(spec.network === 'namespaces' && { network: spec.network }),
      ...(roles && { roles: Object.fromEntries(roles.map(({ name, nodes }) => [name, nodes])) }),
      ...(hasClientProgram && { client: 'program' }),
      ...(trialTraits(spec).simulatesServers && { simulated: 'servers' }),
      ...options.origin,
    },
  });
  options.onBegan?.(id);
  let ended: FinishedRun;
  try {
    ended =
      spec.world === 'simulator'
        ? await runInSimulator(spec, id, options)
        : await runWithSuitableShapes(spec, id, options);
  } catch (error) {
    if (error instanceof Error && error.name === 'InputError') {
      store.deleteTrial(id);
      rmSync(nodeFilesOf(store.directory, id), { recursive: true, force: true });
    }
    throw error;
  }
  const { verdict, traceHash, durationNs, recordingNs, marks, methods } = ended;
  withReserve(store.directory, () => {
    store.saveVerdict(id, verdict.outcome, verdict);
    store.finishTrial(id, { durationNs, outcome: verdict.outcome, traceHash, marks });
  });
  ended.tidyUp?.();
  if (verdict.outcome === 'pass') rmSync(nodeFilesOf(store.directory, id), { recursive: true, force: true });
  else maskNodeFiles(nodeFilesOf(store.directory, id));
  const interrupted = options.signal?.aborted ?? false;
  return { id, verdict, interrupted, traceHash, durationNs, recordingNs, marks, methods };
}

async function runInSimulator(given: CompleteSpec, id: string, options: RunOptions): Promise<FinishedRun> {
  const nodeFiles = nodeFilesOf(options.store.directory, id);
  const simulated = await simulateTrial(given, { ...options, nodeFiles, listsFiles: true });
  const { verdict, batch, traceHash, marks, virtualNs, methods, version, io } = simulated;
  const spec = toSpecAsRun(given, simulated);
  if (spec !== given) options.store.saveSpec(id, spec as unknown as Json);
  if (version !== undefined) options.store.addProvenance(id, { systemVersion: maskSecrets(version) });
  const paths = new RelativePaths(spec, nodeFiles);
  const record = batch();
  const logLines = record.logLines.map((line) => ({ ...line, text: paths.rewriteText(line.text) }));
  options.store.writeBatch(id, { ...record, logLines, nodeEvents: paths.rewriteData(record.nodeEvents) });
  if (io !== undefined) {
    const events = maskEventStacks(maskIoEvents(selectIoEvents(io.events, simulated)), paths);
    options.store.writeIoRecord(id, { ...io, events });
  }
  const nondeterminism = verdict.outcome === 'violation' ? await compareWithOtherRun(spec, simulated, options) : null;
  let checked = options.signal?.aborted ? verdict : reviseVerdict(verdict, { nondeterminism });
  await recordEnvironment(options, id, spec, { ...simulated, verdict: checked }, async (rerunOptions) => {
    options.onEnvironmentRerun?.();
    const rerun = await simulateTrial(spec, rerunOptions);
    if (checked.outcome !== 'violation' && (await failsByChance(rerun, () => simulateTrial(spec, rerunOptions)))) {
      const chanceFailure = because('program-unrepeatable', { difference: 'a violation in only one of them' });
      checked = reviseVerdict(checked, { chanceFailure });
    }
    return rerun;
  });
  const { displaced } = simulated;
  if (displaced !== undefined) options.onDisplaced?.(displaced);
  const replayInput = buildReplayInput(spec, simulated);
  if (replayInput !== undefined && checked.outcome === 'violation') options.onReplayable?.(replayInput);
  return { verdict: paths.rewriteData(checked), traceHash, marks, methods, durationNs: virtualNs, recordingNs: 0 };
}

/** Only real programs need a run of their own for this, and not if they have just repeated a recorded trace. */
async function compareWithOtherRun(spec: CompleteSpec, trial: SimulatedTrial, options: RunOptions) {
  if (options.earlier !== undefined) return findNondeterminism(spec, toComparedRun(trial), options.earlier);
  if (!trialTraits(spec).isTraced || trial.traceHash === spec.environment?.trace) return null;
  options.onRepeated?.();
  const rerun = await simulateTrial(spec, { details: false, listsFiles: true, signal: options.signal });
  return findNondeterminism(spec, toComparedRun(rerun), toComparedRun(trial));
}

/** The preflight of shapes gets a system of its own. If it shows a violation, it is stored in place of the trial. */
async function runWithSuitableShapes(given: CompleteSpec, id: string, options: RunOptions): Promise<FinishedRun> {
  const { store, signal, onPreflightError, replDriver } = options;
  if (shapesOf(given) === undefined || replDriver !== undefined) return runOnProcesses(given, id, options);
  const { examineReplicas: _, idle: __, ...tested } = given;
  const faultFree = { ...tested, faults: [], schedule: [] };
  const preflight = await runOnProcesses(faultFree, id, { store, signal, onPreflightError }, true);
  if (preflight.verdict.outcome === 'violation') {
    options.onStopped?.();
    return preflight;
  }
  rmSync(nodeFilesOf(store.directory, id), { recursive: true, force: true });
  const { limits, doubt } = assessShapePreflight(preflight.verdict, preflight.drive);
  const { spec, gaps, areRefused } = fitSpec(given, limits);
  if (spec !== given) store.saveSpec(id, spec as unknown as Json);
  const trial = await runOnProcesses(spec, id, options);
  return {
    ...trial,
    verdict: reviseVerdict(trial.verdict, { refusedShapes: gaps, areRefused, preflightDoubt: doubt }),
  };
}

/** Runs a trial on processes, recording as it goes, so that a crash leaves a partial record. */
async function runOnProcesses(
  spec: CompleteSpec,
  id: string,
  options: RunOptions,
  isShapePreflight = false,
): Promise<FinishedRun> {
  const { store, replDriver } = options;
  // A write error ends the trial, because clients must not continue unrecorded.
  const onError = (error: unknown): void => {
    const reason = because('record-unwritten', { cause: reasonFor(error).text });
    if (!trialRun.failures.some((failure) => failure.reason.text === reason.text))
      trialRun.observer.failure(reason, isDiskFullError(error) ? { spoilsHistory: true } : null);
  };
  const memory = options.storesOnlyFailure || isShapePreflight ? new MemoryRecorder() : null;
  const recorder: Recorder = memory ?? startRecorder(store.file, id, { onError });
  const nodeDirectory = nodeFilesOf(store.directory, id);
  const paths = new RelativePaths(spec, nodeDirectory);
  const trialRun = new TrialRun(spec, paths.wrapRecorder(recorder));
  let systemRun: SystemRun | null = null;
  let durationNs = 0;
  const stopDiskWatch = watchDisk(store.directory, () => onError(createDiskFullError(store.file)));
  try {
    mkdirSync(nodeDirectory, { recursive: true });
    systemRun = await (replDriver?.startSystem(nodeDirectory, trialRun.observer) ??
      startSystem(spec, nodeDirectory, trialRun.observer));
    if (systemRun.system.version !== undefined)
      store.addProvenance(id, { systemVersion: maskSecrets(systemRun.system.version) });
    await (replDriver === undefined
      ? trialRun.drive(systemRun, options, isShapePreflight ? (driver) => driver.startPreflightOnly() : undefined)
      : trialRun.driveRepl(systemRun, replDriver, options));
    if (replDriver !== undefined) store.addProvenance(id, replDriver.provenance());
    durationNs = systemRun.system.world.clock.now();
    await trialRun.finishPolls(systemRun);
  } catch (error) {
    if (error instanceof Error && error.name === 'InputError') throw error;
    trialRun.recordFailure(durationNs, reasonFor(error));
  } finally {
    stopDiskWatch();
    await systemRun?.stop();
    // Output that arrived later would escape the masking of the nodes' files.
    await flushOutputFiles();
    await recorder.close().catch(onError);
  }
  distrustFailuresWithoutSpace(trialRun);
  options.onStopped?.();
  const operations = memory?.recording().operations ?? [...store.readOperations(id)];
  const verdict = paths.rewriteData(await trialRun.conclude(operations, options.signal?.aborted ?? false));
  const hasFailed = isShapePreflight ? verdict.outcome === 'violation' : !['pass', 'vacuous'].includes(verdict.outcome);
  const isKept = memory === null || hasFailed;
  if (memory !== null)
    store.writeBatch(id, isKept ? memory.batch() : { ...emptyBatch(), faults: [...memory.recording().faults] });
  const tidyUp = (): void => {
    if (isKept) saveMessages(store, id, nodeDirectory, operations, verdict);
  };
  const methods = summarizeClientMethods(systemRun?.system.operations, operations);
  return {
    verdict,
    traceHash: null,
    marks: {},
    methods,
    durationNs,
    recordingNs: recorder.busyNs,
    tidyUp,
    drive: trialRun.result,
  };
}
