/**
 * Draws the client load for one trial: the numbers of keys and clients, the rate, and the share of reads.
 * The scenario supplies the choices, and the workload's own settings limit them. A workload `isAdjustable` if its
 * clients have no roles and its keys no meaning.
 */

import { namedDraws, pick } from '../../../runtime/draw.ts';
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
  /** Overrides how clients behave, whatever the workload. `undefined` restores a spec's default. */
  readonly clientSettings?: Pick<SpecInput, 'followLeader' | 'writeOnceKeys' | 'targetsOnlyRead' | 'operationsPerKey'>;
}

export interface ScenarioLoad extends LoadChoices {
  /** A short timeout frees the clients of a lost node. A long one lets them see its late answers. */
  readonly timeoutsMs: readonly number[];
}

/**
 * Almost only reads, apart from bursts in which all clients act on one key. A half-applied write therefore stays, and
 * is read many times.
 */
export const READ_MOSTLY_LOAD: ClientLoad = { keys: 32, clients: 18, readPercent: 99, operationsPerKey: 500 };
/** Most keys are not touched again before the final reads, so no later write hides a loss. */
export const SPARSE_LOAD: ClientLoad = { keys: 200, clients: 18, readPercent: 20 };

/** One client stays on each node. With this many, most are free to follow the leader. */
const CLIENTS_PER_NODE = 3;

/** A store that does its work after answering cannot slow its clients down, and its backlog would look like a loss. */
const BACKLOG_RATE_MAX = 1500;

/**
 * A hot key makes operations race. Many keys, or short-lived ones, keep a lost write from being overwritten before it
 * is read.
 */
export function drawLoad(seed: number, choices: LoadChoices, spec: CompleteSpec) {
  const draw = namedDraws(seed, 'hunt.load', ['keys', 'clients', 'operationsPerKey', 'rate', 'reads', 'registerLoad']);
  const { nodes } = spec;
  const workload = workloadOf(spec);
  const { isAdjustable, isRegister, allowsManyClients } = workload.traits;
  const keys = pick(
    draw('keys'),
    workload.keys === undefined ? choices.keys : isAdjustable ? [3, workload.keys] : [workload.keys],
  );
  const clientsMax = allowsManyClients ? Infinity : 6 * keys;
  const isEventuallyConsistent = workload.agreesInMs !== undefined;
  const rateMax = workload.ratePerSecond ?? (isEventuallyConsistent ? BACKLOG_RATE_MAX : Infinity);
  const rate = Math.min(pick(draw('rate'), choices.rates) || Infinity, rateMax);
  const load = {
    keys,
    bursts: true,
    followLeader: true,
    writeOnceKeys: true,
    readers: choices.hasReaders ?? false,
    operationsPerKey:
      workload.operationsPerKey ?? pick(draw('operationsPerKey'), isRegister ? [30, 150, 500] : [30, 100]),
    ratePerSecond: rate === Infinity ? 0 : rate,
    readPercent: pick(draw('reads'), choices.readPercents),
    ...(isAdjustable && isRegister && pick(draw('registerLoad'), choices.registerLoads)),
    ...(isAdjustable && workload.needs?.includes('txn') && choices.transactionLoad),
    ...choices.clientSettings,
  };
  const clients = Math.max(load.followLeader ? CLIENTS_PER_NODE * nodes : 0, pick(draw('clients'), choices.clients));
  return { ...load, clients: Math.max(nodes, load.clients ?? Math.min(clients, clientsMax)) };
}
