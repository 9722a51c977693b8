/** The networks of the lab. */

import { FAULT_FREE_NETWORK, type NetworkOptions } from '../../../world/simulator/options.ts';

const MS = 1_000_000;

/** Each message takes 0 to 26 ms, in any order; a tenth of the requests and a tenth of the replies is lost. */
export const UNRELIABLE: NetworkOptions = {
  ...FAULT_FREE_NETWORK,
  latencyNs: { min: 0, max: 26 * MS },
  lossPpm: 100_000,
  reorderPpm: 1_000_000,
  reorderNs: { min: 0, max: 0 },
  clientLatencyNs: { min: 0, max: 26 * MS },
  clientLossPpm: 100_000,
};

/** Unreliable, and two calls in three also have their request or reply delayed by 200 to 2200 ms. */
export const REORDERING: NetworkOptions = {
  ...UNRELIABLE,
  veryLatePpm: 422_650,
  veryLateNs: { min: 200 * MS, max: 2200 * MS },
};
