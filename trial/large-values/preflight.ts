/**
 * Decides whether a store and its client take large values, which they never promised. It is a fault-free run of its
 * own, before the first padded trial. One value is not enough: a store may fit one but not eight, and a client may
 * leave part of a large answer unread, and take it for the next one.
 *
 * Only calls that keep failing rule large values out. A crash or a wrong answer is a violation here too.
 */

import type { PreflightMismatch } from '../../checker/verdict.ts';
import { MS } from '../../history/time-units.ts';
import type { TrialClient, TrialContext } from '../phases/clients.ts';
import type { Coroutine } from '../phases/coroutine.ts';
import { buildPreflightMismatch, type PreflightResult, runPreflight } from '../phases/preflight.ts';
import { PreflightRetries } from '../phases/preflight-retries.ts';
import { runProbe } from '../phases/probe.ts';

const VALUES = 8;

/** The result has a `clientMismatch` only if the size of the values is to blame. */
export function* runLargeValuePreflight(trial: TrialContext): Coroutine<PreflightResult> {
  const usual = yield* runPreflight(trial);
  const clientMismatch = 'clientMismatch' in usual ? usual.clientMismatch : yield* writeAndReadValues(trial);
  if (clientMismatch === null) return usual;
  // A store that has stopped serving altogether may be stuck in a checkpoint. The trials must judge that.
  const hasStopped = trial.clients.changedKeys.size > 0 && !(yield* takesSmallValue(trial));
  return hasStopped ? { servingNodeCounts: new Map() } : { clientMismatch };
}

/** Each value gets the recovery time, and all nodes, to be written once and read twice in a row. */
function* writeAndReadValues(trial: TrialContext): Coroutine<PreflightMismatch | null> {
  const { spec, system, clients } = trial;
  const { clock } = system.world;
  const client = clients.all[0] as TrialClient;
  for (let value = 0; value < VALUES; value++) {
    const retries = new PreflightRetries(trial);
    const deadline = clock.now() + spec.recoveryMs * MS;
    for (let round = 0; ; round++) {
      const failure = yield* writeAndReadValue(trial, client, round);
      if (failure === null) break;
      if (clock.now() > deadline && round >= clients.nodes.length) return failure;
      clients.reconnect(client, clients.nodes[round % clients.nodes.length]);
      yield* retries.pause(round, deadline, failure);
    }
  }
  return null;
}

function* writeAndReadValue(
  trial: TrialContext,
  client: TrialClient,
  round: number,
): Coroutine<PreflightMismatch | null> {
  trial.workload.useNewProbeKey();
  for (const kind of ['write', 'read', 'read']) {
    const exchange = yield* runProbe(trial, client, kind, round);
    if (exchange !== null && exchange.answer.outcome !== 'ok') return buildPreflightMismatch(trial, exchange);
  }
  return null;
}

function* takesSmallValue({ clients, workload }: TrialContext): Coroutine<boolean> {
  const client = clients.all[0] as TrialClient;
  for (const node of clients.nodes) {
    clients.reconnect(client, node);
    workload.useNewProbeKey();
    // Only numbers are padded.
    const write = { ...workload.drawProbe(client.number, client.count++, 'write'), value: 'v' };
    if ((yield* clients.runFaultFree(client, write)).outcome === 'ok') return true;
  }
  return false;
}
