/**
 * Runs the custom faults that a user's system file defines, by calling their `inject`, `evidence` and `heal` functions
 * for the nemesis. An error in these functions never counts against the store.
 */

import { setTimeout as sleep } from 'node:timers/promises';
import { inspect } from 'node:util';
import { because } from '../../history/reasons/reason.ts';
import { below, draws } from '../../runtime/draw.ts';
import { findErrorLocation } from '../../runtime/user-code/user-file.ts';
import { isResponse, messageOf } from '../../runtime/user-code/user-results.ts';
import { withTimeout } from '../../runtime/with-timeout.ts';
import type { CustomFaultRunner } from '../../world/system-faults.ts';
import type { EffectEvidence, Evidence, NodeId, WorldObserver } from '../../world/world.ts';
import { isNotDone, readResponseBody } from './client/call-outcome.ts';
import { isUserCodeBug } from './client/client-mistakes.ts';
import type { NodeControl } from './started-nodes.ts';
import type { AnySystem, Cluster, FaultAccess, Node, OwnFault } from './system.ts';

const CALL_TIMEOUT_MS = 60_000;
/** Another fault may keep a heal from working for a while. */
const HEAL_TIMEOUT_MS = 30_000;
const RETRY_PAUSE_MS = 250;
const EVIDENCE_CHARS_MAX = 1000;

export function createCustomFaultRunner(
  system: AnySystem,
  cluster: Cluster,
  world: NodeControl,
  observer: WorldObserver,
  folder: string,
): CustomFaultRunner {
  const createNodeAction = (action: 'kill' | 'restart') => async (node: Node) => {
    const { crashes } = world;
    if (crashes === undefined) throw new Error('the system has no "kill" and "restart"');
    const { served: becameReady, reason } = await new Promise<Evidence>((done) => crashes[action](node.id, done));
    if (becameReady === false && reason !== undefined) throw new Error(`${node.id} ${reason}`);
  };
  // Resolves to a function that collects the evidence and heals, or to null if `inject` threw NotDone.
  const inject = async (name: string, ids: readonly NodeId[], seed: number) => {
    const fault = system.faults?.[name] as OwnFault;
    const targets = cluster.nodes.filter(({ id }) => ids.includes(id));
    let drawCount = 0;
    const access: FaultAccess = {
      ...cluster,
      targets,
      node: targets[0] as Node,
      draw: (limit) => below(draws(seed, 'own-fault')(drawCount++), limit),
      kill: createNodeAction('kill'),
      restart: createNodeAction('restart'),
    };
    const reportIfBug = (result: Attempt): Attempt => {
      if (!isUserCodeBug(result.error)) return result;
      const place = findErrorLocation(result.error, folder) ?? 'the system file';
      observer.failure(because('fault-mistaken', { name, place, cause: messageOf(result.error) }), null);
      return result;
    };
    const setFaultActive = (isActive: boolean): void => {
      for (const id of ids) world.restarts?.noteFault(id, `${name} ${seed}`, isActive);
    };
    setFaultActive(true);
    const injected = reportIfBug(await tryCall(() => fault.inject(access)));
    if (isNotDone(injected.error)) {
      setFaultActive(false);
      return null;
    }
    return async () => {
      const effect =
        'error' in injected
          ? { noEffect: `inject() failed: ${messageOf(injected.error)}` }
          : toEffectEvidence(reportIfBug(await tryCall(() => fault.evidence(access, injected.value))));
      // A failed injection may have done half its work, so it is healed too.
      const healed = reportIfBug(await retryCall(() => fault.heal?.(access, injected.value)));
      if ('error' in healed && !isUserCodeBug(healed.error))
        observer.failure(because('heal-failed', { name, cause: messageOf(healed.error) }), null);
      setFaultActive(false);
      return effect;
    };
  };
  return {
    inject: (name, ids, seed, done) =>
      void inject(name, ids, seed).then((heal) => done(heal && ((healed) => void heal().then(healed)))),
  };
}

interface Attempt {
  readonly value?: unknown;
  readonly error?: unknown;
}

async function tryCall(call: () => unknown): Promise<Attempt> {
  try {
    const result = Promise.resolve(call()).then((value) => (isResponse(value) ? readResponseBody(value) : value));
    return { value: await withTimeout(result, CALL_TIMEOUT_MS, `it did not end within ${CALL_TIMEOUT_MS / 1000} s`) };
  } catch (error) {
    return { error };
  }
}

async function retryCall(call: () => unknown): Promise<Attempt> {
  for (const deadline = performance.now() + HEAL_TIMEOUT_MS; ; await sleep(RETRY_PAUSE_MS, null, { ref: false })) {
    const result = await tryCall(call);
    if (!('error' in result) || isUserCodeBug(result.error) || performance.now() > deadline) return result;
  }
}

function toEffectEvidence(result: Attempt): EffectEvidence {
  if ('error' in result) return { noEffect: `evidence() failed: ${messageOf(result.error)}` };
  const observed = (typeof result.value === 'string' ? result.value : inspect(result.value)).slice(
    0,
    EVIDENCE_CHARS_MAX,
  );
  return result.value ? { observed, noEffect: null } : { noEffect: `evidence() returned ${inspect(result.value)}` };
}
