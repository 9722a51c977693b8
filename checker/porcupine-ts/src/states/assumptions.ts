/**
 * The searches assume two things about a user's model, because being sure of them at each step would cost more than the
 * search: that `step` leaves a large state unchanged, and that it does not read the order of a state's fields.
 *
 * No verdict rests on them untested. A pass is replayed, which needs neither. After a violation, the search runs again
 * under an audit. If either test fails, the assumptions are given up, and the search starts over.
 */

import { ASSUMPTIONS, type Model } from '../model.ts';
import { FieldOrderCheck } from '../model-checks/field-order.ts';
import { MutationGuard } from './mutation-guard.ts';
import type { SuppliedFunctions } from './supplied-functions.ts';

export type AuditResult = 'held' | 'failed' | 'unfinished';

export interface Assumptions {
  /** Only a caller that tests its results may adopt them. Does nothing once they are given up. */
  adopt(): void;
  giveUp(): void;
  readonly wereUsed: boolean;
  /** Whether states in different orders may have got the same key. */
  readonly hasMergedOrders: boolean;
  /** @param search returns whether it has rejected the history again */
  audit(search: () => boolean): AuditResult;
  /** @throws ModelContractError */
  requireInitialUnchanged(): void;
}

/** Undefined for a built-in model. */
export const assumptionsOf = (model: { readonly [ASSUMPTIONS]?: unknown }): Assumptions | undefined =>
  model[ASSUMPTIONS] as Assumptions | undefined;

export const withAssumptions = <S, I, O>(
  model: SuppliedFunctions<S, I, O>,
): Pick<Model<S, I, O>, 'init' | 'step' | 'key'> & { readonly assumptions: Assumptions } => {
  const { unorderedKey } = model;
  const guard = new MutationGuard(model);
  let areAdopted = false;
  let areGivenUp = false;
  let orderCheck: FieldOrderCheck<S, I, O> | null = null;
  const setAdopted = (isAdopted: boolean): void => {
    areAdopted = isAdopted;
    // Even a replay steps from several states of a nondeterministic model, and these may share their parts.
    guard.isSampling = isAdopted && !model.isNondeterministic;
  };
  const assumptions: Assumptions = {
    adopt: () => setAdopted(!areGivenUp),
    giveUp() {
      areGivenUp = true;
      setAdopted(false);
    },
    get wereUsed() {
      return (areAdopted && guard.hasSkippedSteps) || assumptions.hasMergedOrders;
    },
    get hasMergedOrders() {
      return areAdopted && unorderedKey?.hasMovedNames === true;
    },
    audit(search) {
      const check = unorderedKey?.hasMovedNames ? new FieldOrderCheck(model, unorderedKey) : null;
      let isRejected = false;
      orderCheck = check;
      const keepsStates = guard.audit(() => {
        isRejected = search();
      });
      orderCheck = null;
      if (!keepsStates || (isRejected && check?.mayReadOrder())) return 'failed';
      return isRejected ? 'held' : 'unfinished';
    },
    requireInitialUnchanged: () => guard.requireInitialUnchanged(),
  };
  return {
    assumptions,
    init: model.init,
    step(state, input, output) {
      const next = guard.step(state, input, output);
      orderCheck?.observe(state, input, output, next);
      return next;
    },
    key:
      unorderedKey === undefined
        ? model.key
        : (state) => (areAdopted ? unorderedKey.serialize(state) : model.key(state)),
  };
};
