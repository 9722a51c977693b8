/** Sums up the calls of a hook that make one fault, and says what was seen. */

import type { Effect, Hook, NodeId } from '../world.ts';
import type { ProbedSign } from './signs.ts';
import type { Watch } from './watch.ts';

export function hookEffect(hook: Hook, watches: readonly Watch[], reaches: readonly ProbedSign[]): Effect {
  const stray = watches.find(({ hitInstead }) => hitInstead !== null);
  if (stray !== undefined)
    return {
      misaimed: true,
      noEffect: `${hook}() was called for ${stray.subject.node}, but ${stray.hitInstead} stopped instead`,
    };
  const unproved = watches.filter(({ proof, isAmbiguous }) => proof === null && !isAmbiguous);
  const serving = unproved.find(({ answered }) => answered > 0);
  const wanted = `while it should have been ${hook === 'kill' ? 'down' : 'paused'}; check what ${hook}() does`;
  if (serving !== undefined && hook !== 'cut')
    return { noEffect: `${serving.subject.node} answered ${operations(serving.answered)} ${wanted}` };

  const seen = watches.flatMap(({ proof }) => proof?.sign.words ?? []);
  if (seen.length > 0) return { observed: seen.join(', '), ...doubtAboutTarget(watches), noEffect: null };

  const cannotTell = (why: string): Effect => ({
    unverified: true,
    noEffect: `Ordeal cannot tell whether ${hook}() worked: ${why}`,
  });
  if (unproved.length === 0) return cannotTell('another fault began or ended at the same time');
  if (hook === 'cut' && reaches.length > 0) return { noEffect: whyNoCutShowed(reaches) };
  if (hook === 'cut')
    return cannotTell(
      `the nodes answered ${operations(serving?.answered ?? 0)} meanwhile, and none stopped serving. If the store serves through a partition, add reaches() to the system`,
    );
  const open = unproved.find(({ portWorked }) => portWorked);
  if (open !== undefined) return { noEffect: `${open.subject.node} answered on its port ${wanted}` };
  return cannotTell('nothing that answered before fell silent. Add a ready() that asks the node, or more clients');
}

function whyNoCutShowed(reaches: readonly ProbedSign[]): string {
  if (reaches.some(({ hasSaidYes }) => hasSaidYes))
    return 'reaches() did not change from true to false for any link that should have been cut';
  const error = reaches.find(({ lastError }) => lastError !== null)?.lastError;
  return `reaches() was never true, not even before the cut${error ? `: ${error}` : ''}`;
}

/** A node that cannot serve without another looks the same whichever of the two was stopped. */
function doubtAboutTarget(watches: readonly Watch[]): { mayHaveHit?: NodeId[] } {
  const targets = watches.map(({ subject }) => subject.node);
  const silent = watches.flatMap(({ proof, alsoSilent }) => (proof === null ? [] : alsoSilent));
  const others = [...new Set(silent)].filter((node) => !targets.includes(node));
  return others.length > 0 ? { mayHaveHit: others } : {};
}

const operations = (count: number): string => `${count} ${count === 1 ? 'operation' : 'operations'}`;
