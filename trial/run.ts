/**
 * Runs one trial once, as its spec says, and stores its record and its verdict. The report is a later step
 * (trial-report.ts).
 */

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
import { type ClientMethods, summarizeClientMethods } from './client-methods.ts';
import { distrustFailuresWithoutSpace, watchDisk } from './disk-watch.ts';
import { selectIoEvents } from './io/select.ts';
import { maskEventStacks, maskIoEvents } from './masking/io-events.ts';
import { maskNodeFiles } from './masking/node-files.ts';
import { collectProvenance, projectCommit } from './provenance.ts';
import { RelativePaths } from './relative-paths.ts';
import type { ReplDriver } from './repl/driver.ts';
import { saveMessages } from './save-messages.ts';
import { type SimulatedTrial, type SimulateOptions, simulateTrial } from './simulate.ts';
import { systemOf } from './spec/definitions.ts';
import { isFileName } from './spec/file-name.ts';
import type { CompleteSpec } from './spec/schema.ts';
import { nodesOf } from './spec/spec.ts';
import { storeKeyOf } from './spec/store-key.ts';
import { storedFilesOf } from './spec/user-files.ts';
import { worldKindOf } from './spec/world-kind.ts';
import { startSystem } from './start-system.ts';
import { type DriveOptions, TrialRun } from './trial-run.ts';

export interface RunOptions extends DriveOptions, Pick<SimulateOptions, 'inherited'> {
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
  /** Called with the trial's name once the trial is registered in the database. */
  readonly onBegan?: (id: string) => void;
  /** Called once a system on processes has been stopped, before its history is judged. */
  readonly onStopped?: () => void;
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
  /** The whole run, if it was simulated. */
  readonly simulated?: SimulatedTrial | undefined;
}

/** A trial's result before its verdict is stored. */
type FinishedRun = Omit<TrialResult, 'id' | 'interrupted'> & {
  /** Runs once the verdict is stored. */
  readonly tidyUp?: () => void;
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
      ...(worldKindOf(spec) === 'servers' && { simulated: 'servers' }),
      ...options.origin,
    },
  });
  options.onBegan?.(id);
  let ended: FinishedRun;
  try {
    ended =
      spec.world === 'simulator' ? await runInSimulator(spec, id, options) : await runOnProcesses(spec, id, options);
  } catch (error) {
    if (error instanceof Error && error.name === 'InputError') {
      store.deleteTrial(id);
      rmSync(nodeFilesOf(store.directory, id), { recursive: true, force: true });
    }
    throw error;
  }
  const { tidyUp, ...result } = ended;
  const { verdict, traceHash, durationNs, marks } = result;
  withReserve(store.directory, () => {
    store.saveVerdict(id, verdict.outcome, verdict);
    store.finishTrial(id, { durationNs, outcome: verdict.outcome, traceHash, marks });
  });
  tidyUp?.();
  if (verdict.outcome === 'pass') rmSync(nodeFilesOf(store.directory, id), { recursive: true, force: true });
  else maskNodeFiles(nodeFilesOf(store.directory, id));
  const interrupted = options.signal?.aborted ?? false;
  return { ...result, id, interrupted };
}

async function runInSimulator(spec: CompleteSpec, id: string, options: RunOptions): Promise<FinishedRun> {
  const nodeFiles = nodeFilesOf(options.store.directory, id);
  const simulated = await simulateTrial(spec, { ...options, nodeFiles, listsFiles: true });
  const { verdict, batch, traceHash, marks, virtualNs, methods, version, io } = simulated;
  if (version !== undefined) options.store.addProvenance(id, { systemVersion: maskSecrets(version) });
  const paths = new RelativePaths(spec, nodeFiles);
  const record = batch();
  const logLines = record.logLines.map((line) => ({ ...line, text: paths.rewriteText(line.text) }));
  options.store.writeBatch(id, { ...record, logLines, nodeEvents: paths.rewriteData(record.nodeEvents) });
  if (io !== undefined) {
    const events = maskEventStacks(maskIoEvents(selectIoEvents(io.events, simulated)), paths);
    options.store.writeIoRecord(id, { ...io, events });
  }
  return {
    verdict: paths.rewriteData(verdict),
    traceHash,
    marks,
    methods,
    durationNs: virtualNs,
    recordingNs: 0,
    simulated,
  };
}

/** Runs a trial on processes, recording as it goes, so that a crash leaves a partial record. */
async function runOnProcesses(spec: CompleteSpec, id: string, options: RunOptions): Promise<FinishedRun> {
  const { store, replDriver } = options;
  // A write error ends the trial, because clients must not continue unrecorded.
  const onError = (error: unknown): void => {
    const reason = because('record-unwritten', { cause: reasonFor(error).text });
    if (!trialRun.failures.some((failure) => failure.reason.text === reason.text))
      trialRun.observer.failure(reason, isDiskFullError(error) ? { spoilsHistory: true } : null);
  };
  const memory = options.storesOnlyFailure ? new MemoryRecorder() : null;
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
      ? trialRun.drive(systemRun, options)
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
  const isKept = memory === null || !['pass', 'vacuous'].includes(verdict.outcome);
  if (memory !== null)
    store.writeBatch(id, isKept ? memory.batch() : { ...emptyBatch(), faults: [...memory.recording().faults] });
  const tidyUp = (): void => {
    if (isKept) saveMessages(store, id, nodeDirectory, operations, verdict);
  };
  const methods = summarizeClientMethods(systemRun?.system.operations, operations);
  return { verdict, traceHash: null, marks: {}, methods, durationNs, recordingNs: recorder.busyNs, tidyUp };
}
