/** The options and the result of a simulated trial. */

import type { Verdict } from '../checker/verdict.ts';
import type { RecordBatch } from '../history/store/batch.ts';
import type { Recording } from '../history/store/memory-recorder.ts';
import type { FaultRecord } from '../history/trial-records.ts';
import type { EnvVariables } from '../world/environment.ts';
import type { LoadedFile } from '../world/simulator/programs/loaded-files.ts';
import type { TraceEvent } from '../world/simulator/trace.ts';
import type { ClientMethods } from './client-methods.ts';
import type { DriveResult } from './phases/driver.ts';
import type { DriveOptions } from './trial-run.ts';

export interface SimulateOptions extends DriveOptions {
  /** Called for every event of the trace. */
  readonly trace?: (event: TraceEvent) => void;
  /** Keep messages, logs and node events for a report. Like `trace`, this does not affect the trial. Default: true. */
  readonly details?: boolean;
  /** Where ordinary programs leave their files at the end. */
  readonly nodeFiles?: string;
  /** Lists the files that they load. */
  readonly listsFiles?: boolean;
  /** What they inherit in place of this process's environment. */
  readonly inherited?: EnvVariables;
}

export interface Simulated {
  readonly verdict: Verdict;
  readonly recording: Recording;
  /** The record in the form that a store accepts. */
  batch(): RecordBatch;
  /** The driver's result; null if the trial could not run. */
  readonly drive: DriveResult | null;
  readonly faults: readonly FaultRecord[];
  readonly methods: ClientMethods;
  /** The version of the software under test. */
  readonly version?: string | undefined;
  readonly traceHash: string;
  /** How many events the simulator processed during the trial. */
  readonly events: number;
  readonly marks: { readonly [name: string]: number };
  readonly virtualNs: number;
  readonly loadedFiles?: readonly LoadedFile[] | undefined;
  /** This process's environment changed the recorded trial, and was left out. */
  readonly hasOnlyRecordedVariables?: true | undefined;
  /** The verdict and the record are those of the preflight. */
  readonly onlyPreflightFailed?: boolean;
}
