/**
 * The types of the data that a trial's report embeds, compressed, for its script to draw and to offer for download.
 * Times are nanoseconds since the trial began.
 */

import type { FaultPeriod } from '../../../diagnosis/faults/periods.ts';
import type { IoEvent } from '../../../history/io-events.ts';
import type { Notation } from '../../../history/notation.ts';
import type { Json, Operation } from '../../../history/operation.ts';
import type { LogLine, MessageRecord, NodeEvent } from '../../../history/trial-records.ts';
import type { TimeScale } from '../../times.ts';
import type { Clocks } from './clocks.ts';
import type { PackedLocations } from './locations.ts';
import type { ChartSeries, Density } from './series.ts';

export interface PageAnomaly {
  readonly title: string;
  readonly sentence: string;
  readonly key: string | null;
  /** Indexes of the operations of the minimal violating subhistory. */
  readonly core: readonly number[];
  /** Index of the operation whose answer is impossible, if there is a single one. */
  readonly culprit: number | null;
  readonly at: number;
}

type PageIoEvent = Pick<IoEvent, 'at' | 'kind' | 'node'> & { readonly text: string };

export interface PageRecord {
  readonly trial: {
    readonly id: string;
    readonly outcome: string;
    readonly system: string | null;
    readonly nodes: readonly string[];
    readonly durationNs: number;
    /** Whether times are event positions instead of nanoseconds. */
    readonly timeless: boolean;
    readonly notation?: Notation;
    readonly spec: Json;
  };
  readonly anomalies: readonly PageAnomaly[];
  /** Indexes of the operations that the first anomaly's proof calls A, B, and so on. */
  readonly letters: readonly number[];
  /** The time format for the first anomaly. */
  readonly scale: TimeScale;
  /** Keys that failed or could not be decided. */
  readonly keys: readonly (string | null)[];
  /** The bands to draw. A fault that struck several times has several, all with its index. */
  readonly faults: readonly FaultPeriod[];
  readonly nodeEvents: readonly NodeEvent[];
  readonly messages: readonly MessageRecord[];
  /** The nodes' I/O events as text, and whether these are all that the trial had. */
  readonly io: { readonly entries: readonly PageIoEvent[]; readonly isComplete: boolean };
  readonly logs: readonly LogLine[];
  readonly series: ChartSeries;
  readonly clocks: Clocks;
  /** Null for records so short that the page holds all of their operations. */
  readonly density: Density | null;
  /** Counts for the whole record, even if the page holds only part of it. */
  readonly totals: {
    readonly operations: number;
    readonly messages: number;
    readonly logs: number;
    readonly nodeEvents: number;
  };
}

export interface Download {
  /** The checker settings to write into the downloaded history; null if it needs none. */
  readonly judging: Json;
}

/** What depends on which operations the page holds. */
export interface PageSample {
  /** Set if the page holds all operations of some keys, and none of the others. */
  readonly sampledKeys: { readonly shown: number; readonly total: number } | null;
  /** Null if a file of the page's operations might get another verdict. */
  readonly download: Download | null;
  readonly orders: readonly KeyOrder[];
  /** Each operation's location in the imported file; null if the history comes from no file. */
  readonly places: PackedLocations | null;
}

export interface PageData extends PageRecord, PageSample {
  readonly operations: readonly Operation[];
}

/** A linearization of one key (orders.ts). */
export interface KeyOrder {
  readonly key: string | null;
  /** Indexes of operations. Those that certainly had no effect and say nothing about the state are left out. */
  readonly steps: readonly number[];
  /** The state at first, and then after each step. */
  readonly states: readonly string[];
  /** For a failing key, the first operation that no order can include. `steps` has all that ended before it. */
  readonly stuckAt: number | null;
}
