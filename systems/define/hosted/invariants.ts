/**
 * Checks the invariants of a user-defined node (node.ts) over the states of all running nodes, after each simulated
 * event. An invariant returns a text that describes a violation, or a falsy value. Any other result is a mistake in the
 * user's file.
 */

import type { NodeMistake } from '../../../history/trial-records.ts';
import { messageOf, WrongResultError } from '../../../runtime/user-code/user-results.ts';
import type { SimulatorState } from '../../../world/simulator/state.ts';
import { DefinedNode } from './defined-node.ts';
import type { NodeDefinition } from './node.ts';

type Invariants = NonNullable<NodeDefinition['invariants']>;

/** What `isBad && 'message'` and `list.length && 'message'` give while all is well. */
const PASSING_RESULTS: readonly unknown[] = [undefined, null, false, 0, ''];
const EXPECTED_RESULT = "a text for a violation, or nothing if it holds: write isBad && 'what is wrong'";

export function createInvariantCheck(
  invariants: Invariants,
  simulator: SimulatorState,
  onMistake: (mistake: NodeMistake) => void,
): () => void {
  const rules = Object.entries(invariants).map(([invariant, rule]) => ({
    invariant,
    findViolation: withResultCheck(rule),
  }));
  return () => {
    let currentInvariant: string | undefined;
    try {
      const states = collectStates(simulator);
      for (const { invariant, findViolation } of rules) {
        currentInvariant = invariant;
        const summary = findViolation(states);
        if (summary === null) continue;
        const nodes = states.map(({ id }) => id);
        simulator.reportViolation({
          invariant,
          kind: 'safety',
          summary,
          nodes,
          event: simulator.events,
          at: simulator.now,
          facts: {},
        });
      }
    } catch (error) {
      onMistake({
        name: currentInvariant === undefined ? 'state' : `the invariant "${currentInvariant}"`,
        cause: messageOf(error),
      });
    }
  };
}

function collectStates({ nodes }: SimulatorState): Parameters<Invariants[string]>[0] {
  const hasNoState = nodes.every(
    ({ incarnation }) => incarnation?.hosted instanceof DefinedNode && !incarnation.hosted.exposesState,
  );
  if (hasNoState) return nodes.map(({ id }) => createStatelessEntry(id));
  return nodes.flatMap(({ id, incarnation }) => {
    if (!(incarnation?.hosted instanceof DefinedNode)) return [];
    const state = incarnation.hosted.state();
    if (state instanceof Promise) throw new WrongResultError(state, 'the state itself');
    return [{ id, state }];
  });
}

/** Throws when `state` is read: an invariant that reads states which do not exist would silently check nothing. */
const createStatelessEntry = (id: string) => ({
  id,
  get state(): never {
    throw new Error('it reads "state", but the handlers that start() returns have no state()');
  },
});

function withResultCheck(rule: Invariants[string]): (...args: Parameters<typeof rule>) => string | null {
  let isPredicate: boolean | undefined;
  return (states) => {
    const result = rule(states);
    if (result === false) isPredicate ??= isTrueOfNoNodes(rule);
    if (isPredicate) throw new WrongResultError(true, EXPECTED_RESULT);
    if (PASSING_RESULTS.includes(result)) return null;
    if (typeof result === 'string') return result;
    throw new WrongResultError(result, EXPECTED_RESULT);
  };
}

/**
 * Detects an invariant that was wrongly written as a predicate, such as `nodes.every(…)`. If it fails from the first
 * event on, it only ever returns false, which looks like a pass. But it returns true for an empty list.
 */
function isTrueOfNoNodes(rule: (nodes: []) => unknown): boolean {
  try {
    return rule([]) === true;
  } catch {
    return false;
  }
}
