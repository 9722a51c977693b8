/**
 * Draws the client load for one trial of a hunt on real processes or simulated servers: the numbers of keys and
 * clients, the rate, and the share of reads. The scenario supplies the choices, and the workload's own settings limit
 * them. A workload `isAdjustable` if its clients have no roles and its keys no meaning.
 *
 * `draw(n)` is the seed's n-th random number, so each independent choice needs its own n.
 */

import { draws, pick } from '../../../seed/draw.ts';
import { workloadOf } from '../../../trial/spec/definitions.ts';
import type { CompleteSpec, SpecInput } from '../../../trial/spec/schema.ts';

export type ClientLoad = Pick<SpecInput, 'keys' | 'clients' | 'readPercent' | 'operationsPerKey'>;

/** A seed draws from each list. */
export interface LoadChoices {
  /** Whether some clients only read. */
  readonly hasReaders?: boolean;
  readonly keys: readonly number[];
  readonly clients: readonly number[];
  /** 0 is as fast as the store answers. */
  readonly rates: readonly number[];
  readonly readPercents: readonly (number | undefined)[];
  /** For the register workloads, one of these overrides the drawn load. */
  readonly registerLoads: readonly ClientLoad[];
  readonly transactionLoad?: ClientLoad;
}

/**
 * Almost only reads, apart from bursts in which all clients act on one key. A half-applied write therefore stays, and
 * is read many times.
 */
export const READ_MOSTLY_LOAD: ClientLoad = { keys: 32, clients: 18, readPercent: 99, operationsPerKey: 500 };
/** Most keys are not touched again before the final reads, so no later write hides a loss. */
export const SPARSE_LOAD: ClientLoad = { keys: 200, clients: 18, readPercent: 20 };
/** Many readers of one key observe each write while it replicates. */
export const HOT_KEY_LOAD: ClientLoad = { keys: 1, clients: 24, readPercent: 93, operationsPerKey: 500 };

/** One client stays on each node. With this many, most are free to follow the leader. */
export const CLIENTS_PER_NODE = 3;

/** A store that does its work after answering cannot slow its clients down, and its backlog would look like a loss. */
const BACKLOG_RATE_MAX = 1500;

/**
 * A hot key makes operations race. Many keys, or short-lived ones, keep a lost write from being overwritten before it
 * is read.
 */
export function drawLoad(seed: number, choices: LoadChoices, spec: CompleteSpec) {
  const { nodes } = spec;
  const draw = draws(seed, 'hunt.load');
  const workload = workloadOf(spec);
  const { isAdjustable, isRegister, allowsManyClients } = workload.traits;
  const keys = pick(
    draw(0),
    workload.keys === undefined ? choices.keys : isAdjustable ? [3, workload.keys] : [workload.keys],
  );
  const clientsMax = allowsManyClients ? Infinity : 6 * keys;
  const isEventuallyConsistent = workload.agreesInMs !== undefined;
  const rateMax = workload.ratePerSecond ?? (isEventuallyConsistent ? BACKLOG_RATE_MAX : Infinity);
  const rate = Math.min(pick(draw(3), choices.rates) || Infinity, rateMax);
  const load = {
    keys,
    bursts: true,
    followLeader: true,
    writeOnceKeys: true,
    readers: choices.hasReaders ?? false,
    operationsPerKey: workload.operationsPerKey ?? pick(draw(2), isRegister ? [30, 150, 500] : [30, 100]),
    ratePerSecond: rate === Infinity ? 0 : rate,
    readPercent: pick(draw(4), choices.readPercents),
    ...(isAdjustable && isRegister && pick(draw(5), choices.registerLoads)),
    ...(isAdjustable && workload.needs?.includes('txn') && choices.transactionLoad),
  };
  const clients = Math.max(CLIENTS_PER_NODE * nodes, pick(draw(1), choices.clients));
  return { ...load, clients: Math.max(nodes, load.clients ?? Math.min(clients, clientsMax)) };
}
