/** Checks the invariants in a node's file after each simulated event. */

import type { NodeMistake } from '../../../history/trial-records.ts';
import { messageOf, WrongResultError } from '../../../runtime/user-code/user-results.ts';
import type { SimulatorState } from '../../../world/simulator/state.ts';
import { DefinedNode } from './defined-node.ts';
import type { NodeDefinition } from './node.ts';

type Invariants = NonNullable<NodeDefinition['invariants']>;

/** What `isBad && 'message'` and `list.length && 'message'` give while all is well. */
const HOLDS: readonly unknown[] = [undefined, null, false, 0, ''];
const EXPECTED = "a text for a violation, or nothing if it holds: write isBad && 'what is wrong'";

export function invariantCheck(
  invariants: Invariants,
  core: SimulatorState,
  onMistake: (mistake: NodeMistake) => void,
): () => void {
  const rules = Object.entries(invariants).map(([invariant, rule]) => ({ invariant, violationIn: checked(rule) }));
  return () => {
    let running: string | undefined;
    try {
      const states = statesIn(core);
      for (const { invariant, violationIn } of rules) {
        running = invariant;
        const summary = violationIn(states);
        if (summary === null) continue;
        const nodes = states.map(({ id }) => id);
        core.reportViolation({
          invariant,
          kind: 'safety',
          summary,
          nodes,
          event: core.events,
          at: core.now,
          facts: {},
        });
      }
    } catch (error) {
      onMistake({ name: running === undefined ? 'state' : `the invariant "${running}"`, cause: messageOf(error) });
    }
  };
}

function statesIn({ nodes }: SimulatorState): Parameters<Invariants[string]>[0] {
  const hasNoState = nodes.every(
    ({ incarnation: life }) => life?.hosted instanceof DefinedNode && !life.hosted.showsState,
  );
  if (hasNoState) return nodes.map(({ id }) => withoutState(id));
  return nodes.flatMap(({ id, incarnation: life }) => {
    if (!(life?.hosted instanceof DefinedNode)) return [];
    const state = life.hosted.state();
    if (state instanceof Promise) throw new WrongResultError(state, 'the state itself');
    return [{ id, state }];
  });
}

/** An invariant may do without states, but one that asks for them would check nothing. */
const withoutState = (id: string) => ({
  id,
  get state(): never {
    throw new Error('it reads "state", but the handlers that start() returns have no state()');
  },
});

function checked(rule: Invariants[string]): (...given: Parameters<typeof rule>) => string | null {
  let isPredicate: boolean | undefined;
  return (states) => {
    const result = rule(states);
    if (result === false) isPredicate ??= isTrueOfNoNodes(rule);
    if (isPredicate) throw new WrongResultError(true, EXPECTED);
    if (HOLDS.includes(result)) return null;
    if (typeof result === 'string') return result;
    throw new WrongResultError(result, EXPECTED);
  };
}

/** A `nodes.every(…)` that fails from the first event on only ever returns false. An empty list gives it away. */
function isTrueOfNoNodes(rule: (nodes: []) => unknown): boolean {
  try {
    return rule([]) === true;
  } catch {
    return false;
  }
}
