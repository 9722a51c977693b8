/**
 * Runs and judges one simulated trial in memory. Nothing is written, because hunting and shrinking run thousands of trials and store only
 * the interesting ones.
 */

import type { Verdict } from '../checker/verdict.ts';
import { reasonFor } from '../history/reasons/reason.ts';
import type { Batch } from '../history/store/batch.ts';
import { MemoryRecorder, type Recording } from '../history/store/memory-recorder.ts';
import type { SystemRun } from '../systems/running-system.ts';
import type { TraceEvent } from '../world/simulator/trace.ts';
import type { DriveResult } from './phases/driver.ts';
import type { Preflight } from './phases/preflight.ts';
import type { Definitions } from './spec/definitions.ts';
import type { CompleteSpec } from './spec/schema.ts';
import { parseSpec } from './spec/spec.ts';
import { startSystem } from './start-system.ts';
import { type DriveOptions, TrialRun } from './trial-run.ts';

export interface SimulateOptions extends DriveOptions {
  /** Called for every event of the trace. */
  readonly trace?: (event: TraceEvent) => void;
  /** Keep messages, logs and node events for a report. Like `trace`, this does not affect the trial. Default: true. */
  readonly details?: boolean;
  /** False disables invariant checks, even if the spec enables them. */
  readonly invariants?: boolean;
}

export interface Simulated {
  readonly verdict: Verdict;
  readonly recording: Recording;
  /** The record in the form that a store accepts. */
  batch(): Batch;
  /** The driver's result; null if the trial could not run. */
  readonly drive: DriveResult | null;
  readonly traceHash: string;
  /** How many events the simulator processed during the trial. */
  readonly events: number;
  readonly marks: { readonly [name: string]: number };
  readonly virtualNs: number;
}

/**
 * Runs a simulated trial. The same spec gives the same trace hash, whatever the options. Throws InputError if the simulator does not
 * support a fault.
 */
export async function simulateTrial(spec: CompleteSpec, options: SimulateOptions = {}): Promise<Simulated> {
  const recorder = options.details === false ? new TerseRecorder() : new MemoryRecorder();
  const running = new TrialRun(spec, recorder);
  let run: SystemRun | null = null;
  let virtualNs = 0;
  try {
    run = await startSystem(spec, '', running.observer, {
      recordMessages: options.details !== false,
      invariants: spec.check.invariants && options.invariants !== false,
      ...(options.trace && { trace: options.trace }),
    });
    // Where connecting proves service, the start phase has the preflight's job.
    const preflight = run.system.provesService ? undefined : await preflightOf(spec);
    await running.drive(run, options, (driver) => driver.start(preflight));
  } catch (error) {
    if (error instanceof Error && error.name === 'InputError') throw error;
    running.failed(virtualNs, reasonFor(error));
  }
  virtualNs = run?.system.world.clock.now() ?? 0;
  const traceHash = run?.simulated?.traceHash() ?? '';
  const events = run?.simulated?.events() ?? 0;
  await run?.stop();
  const recording = recorder.recording();
  const verdict = await running.conclude(recording.operations, options.signal?.aborted ?? false);
  const marks = run?.simulated?.marks() ?? {};
  return {
    verdict,
    recording,
    batch: () => recorder.batch(),
    drive: running.result,
    traceHash,
    events,
    marks,
    virtualNs,
  };
}

const preflights = new WeakMap<Definitions, Map<string, Promise<Preflight | undefined>>>();

/** Simulated faults begin with the first event, so the preflight is a calm simulation of its own. All seeds share its result. */
function preflightOf(spec: CompleteSpec): Promise<Preflight | undefined> {
  const { system, options, workload, model, nodes, recoveryMs, definitions } = spec;
  const tested = { system, options, workload, model, nodes, recoveryMs, definitions };
  const known = preflights.get(definitions) ?? new Map<string, Promise<Preflight | undefined>>();
  const name = JSON.stringify(tested);
  const result =
    known.get(name) ?? simulatePreflight(parseSpec({ ...tested, seed: 0, world: 'simulator', faults: [] }));
  preflights.set(definitions, known.set(name, result));
  return result;
}

/** Returns nothing if a node crashed. The trial itself then shows that. */
async function simulatePreflight(spec: CompleteSpec): Promise<Preflight | undefined> {
  const running = new TrialRun(spec, new TerseRecorder());
  const run = await startSystem(spec, '', running.observer, { recordMessages: false, invariants: false });
  await running.drive(run, {}, (driver) => driver.startPreflightOnly()).finally(run.stop);
  const { service, misunderstanding } = running.result ?? {};
  return misunderstanding === undefined ? service && { service } : { misunderstanding };
}

/** Records only the data needed for a verdict. */
class TerseRecorder extends MemoryRecorder {
  override nodeEvent(): void {}
  override logLine(): void {}
  override message(): void {}
}
