/** The options and the result of a simulated trial. */

import type { Verdict } from '../checker/verdict.ts';
import type { IoRecord } from '../history/io-events.ts';
import type { RecordBatch } from '../history/store/batch.ts';
import type { Recording } from '../history/store/memory-recorder.ts';
import type { FaultRecord } from '../history/trial-records.ts';
import type { EnvVariables } from '../world/environment.ts';
import type { DebugStops } from '../world/simulator/debug-stops.ts';
import type { LoadedFile } from '../world/simulator/programs/loaded-files.ts';
import type { NativeCode } from '../world/simulator/servers/io/native-code.ts';
import type { TraceEvent } from '../world/simulator/trace.ts';
import type { ClientMethods } from './client-methods.ts';
import type { ImageCache } from './images/cache.ts';
import type { DriveResult } from './phases/driver.ts';
import type { DriveOptions } from './trial-run.ts';

export interface SimulateOptions extends DriveOptions {
  /** Called for every event of the trace. */
  readonly trace?: (event: TraceEvent) => void;
  /** Keep messages, logs and node events for a report. Like `trace`, this does not affect the trial. Default: true. */
  readonly details?: boolean;
  /** Where ordinary programs leave their files at the end. */
  readonly nodeFiles?: string;
  /** Whether to list the files that the programs load. */
  readonly listsFiles?: boolean;
  /** The variables that the programs inherit in place of this process's environment. */
  readonly inherited?: EnvVariables | undefined;
  /**
   * Where a trial with images finds and leaves them. A run with details leaves none, and has details only from its
   * image on. Images depend on the environment, so a run with `inherited` uses none.
   */
  readonly images?: ImageCache | undefined;
  /** Stops for a debugger. The trial then runs only once, and nothing limits its real time. */
  readonly debug?: DebugStops;
}

export interface SimulatedTrial {
  readonly verdict: Verdict;
  readonly recording: Recording;
  /** The record in the form that the results database accepts. */
  batch(): RecordBatch;
  /** The I/O events of simulated servers, in a run with details. Secrets are not masked yet. */
  readonly io?: IoRecord | undefined;
  readonly nativeCode?: NativeCode | undefined;
  /** The driver's result; null if the trial could not run. */
  readonly drive: DriveResult | null;
  readonly faults: readonly FaultRecord[];
  readonly methods: ClientMethods;
  /** The version of the software under test. */
  readonly version?: string | undefined;
  readonly traceHash: string;
  /** How many events the simulator processed during the trial. */
  readonly events: number;
  /** Coverage counters: how often each named situation occurred. */
  readonly marks: { readonly [name: string]: number };
  readonly virtualNs: number;
  /** If it skipped its beginning: the time of the image from which it went on. */
  readonly resumedAt?: number | undefined;
  readonly loadedFiles?: readonly LoadedFile[] | undefined;
  /** The variables that the programs inherited, if these were not this process's environment. */
  readonly inherited?: EnvVariables | undefined;
}
