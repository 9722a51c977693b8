/**
 * Turns the observations of a fault on an external cluster into the fault's recorded effect. A hook is the user's
 * `kill`, `pause` or `cut` function, and each `HookWatch` has observed one call of it. The result says that the fault
 * worked, hit the wrong node, had no effect, or could not be verified.
 */

import type { EffectEvidence, FaultHook, NodeId } from '../world.ts';
import type { CheckSignal } from './health-signals.ts';
import type { HookWatch } from './hook-watch.ts';

/**
 * `linkSignals` are the results of the system's `reaches()` checks, if it has any. The first rule that applies decides:
 * 1. Another node stopped instead of the target: the hook is misaimed.
 * 2. A killed or paused node had no outage, and kept answering clients: no effect.
 * 3. Some watch saw an outage (its `proof`): the fault worked, and `noEffect` is null.
 * 4. Other faults could explain every outage: unverified.
 * 5. `reaches()` showed no cut, or the target's port kept working: no effect.
 * 6. Otherwise: unverified.
 */
export function summarizeHookEffect(
  hook: FaultHook,
  watches: readonly HookWatch[],
  linkSignals: readonly CheckSignal[],
): EffectEvidence {
  const misaimed = watches.find(({ hitInstead }) => hitInstead !== null);
  if (misaimed !== undefined)
    return {
      misaimed: true,
      noEffect: `${hook}() was called for ${misaimed.subject.node}, but ${misaimed.hitInstead} stopped instead`,
    };
  const unproved = watches.filter(({ proof, isAmbiguous }) => proof === null && !isAmbiguous);
  const serving = unproved.find(({ answered }) => answered > 0);
  const advice = `while it should have been ${hook === 'kill' ? 'down' : 'paused'}; check what ${hook}() does`;
  if (serving !== undefined && hook !== 'cut')
    return { noEffect: `${serving.subject.node} answered ${formatOperationCount(serving.answered)} ${advice}` };

  const outages = watches.flatMap(({ proof }) => proof?.signal.outageText ?? []);
  if (outages.length > 0) return { observed: outages.join(', '), ...findOtherPossibleTargets(watches), noEffect: null };

  const buildUnverified = (why: string): EffectEvidence => ({
    unverified: true,
    noEffect: `Ordeal cannot tell whether ${hook}() worked: ${why}`,
  });
  if (unproved.length === 0) return buildUnverified('another fault began or ended at the same time');
  if (hook === 'cut' && linkSignals.length > 0) return { noEffect: whyCutNotObserved(linkSignals) };
  if (hook === 'cut')
    return buildUnverified(
      `the nodes answered ${formatOperationCount(serving?.answered ?? 0)} meanwhile, and none stopped serving. If the store serves through a partition, add reaches() to the system`,
    );
  const withOpenPort = unproved.find(({ portWorked }) => portWorked);
  if (withOpenPort !== undefined) return { noEffect: `${withOpenPort.subject.node} answered on its port ${advice}` };
  return buildUnverified('nothing that answered before fell silent. Add a ready() that asks the node, or more clients');
}

function whyCutNotObserved(linkSignals: readonly CheckSignal[]): string {
  if (linkSignals.some(({ hasEverPassed }) => hasEverPassed))
    return 'reaches() did not change from true to false for any link that should have been cut';
  const error = linkSignals.find(({ lastError }) => lastError !== null)?.lastError;
  return `reaches() was never true, not even before the cut${error ? `: ${error}` : ''}`;
}

/** A node that cannot serve without another looks the same whichever of the two was stopped. */
function findOtherPossibleTargets(watches: readonly HookWatch[]): { mayHaveHit?: NodeId[] } {
  const targets = watches.map(({ subject }) => subject.node);
  const silent = watches.flatMap(({ proof, alsoSilent }) => (proof === null ? [] : alsoSilent));
  const others = [...new Set(silent)].filter((node) => !targets.includes(node));
  return others.length > 0 ? { mayHaveHit: others } : {};
}

const formatOperationCount = (count: number): string => `${count} ${count === 1 ? 'operation' : 'operations'}`;
