/**
 * The loads of simulated servers. Simulating one operation costs about as much as a tenth of a second of idle time, so
 * clients are few and slow.
 */

import type { ScenarioLoad } from '../scenarios/scenario.ts';
import type { ShapeKind } from '../scenarios/shapes.ts';

export interface ServerLoad extends ScenarioLoad {
  /** The size to which values are padded. */
  readonly valueBytes?: number;
  /** Gives the trial long keys and values, and bulk keys. */
  readonly shapes?: ShapeKind;
}

/** Many protocols end at 64 KB. */
export const LARGE_VALUE_BYTES = 60_000;

export const USUAL_LOAD: ServerLoad = {
  timeoutsMs: [400, 1000],
  keys: [1, 2, 4],
  clients: [6, 9],
  rates: [20],
  readPercents: [undefined, 20],
  registerLoads: [{}],
};

export const CRASH_LOAD: ServerLoad = {
  ...USUAL_LOAD,
  keys: [2, 4, 8],
  clients: [6],
  rates: [12],
  // Retired keys keep their values until the final reads, which then show the loss of old data.
  registerLoads: [
    { keys: 3, readPercent: 10, operationsPerKey: 30 },
    { keys: 8, readPercent: 10, operationsPerKey: 20 },
  ],
};

export const ROUND_LOAD: ServerLoad = {
  ...USUAL_LOAD,
  timeoutsMs: [400, 1000, 1000],
  rates: [12],
  // A node that returns is then asked about keys of which it has old values. The write-once keys show losses.
  registerLoads: [{ operationsPerKey: 500 }],
};

export const RACE_LOAD: ServerLoad = {
  ...USUAL_LOAD,
  keys: [1, 1, 2],
  clients: [9, 12],
  rates: [200],
  readPercents: [undefined, 75],
};
