/**
 * QuickXplain (Junker, AAAI 2004): shrinks a contradictory set of suspects to a subset from which none can be dropped.
 * If the predicate stays true when suspects are added, it finds k of n in O(k log (n / k)) calls.
 */

/**
 * @param isContradiction called on subsets of the suspects; must be true for the full set
 * @param isOver whether to stop early; the remaining suspects are then kept
 */
export const findMinimalWitness = <T>(
  suspects: readonly T[],
  isContradiction: (part: readonly T[]) => boolean,
  isOver: () => boolean = () => false,
): readonly T[] => {
  const explain = (background: readonly T[], hasBackgroundGrown: boolean, candidates: readonly T[]): readonly T[] => {
    if (hasBackgroundGrown && !isOver() && isContradiction(background)) return [];
    if (candidates.length <= 1 || isOver()) return candidates;
    const middle = candidates.length >>> 1;
    const first = candidates.slice(0, middle);
    const second = candidates.slice(middle);
    const fromSecond = explain([...background, ...first], first.length > 0, second);
    const fromFirst = explain([...background, ...fromSecond], fromSecond.length > 0, first);
    return [...fromFirst, ...fromSecond];
  };
  return explain([], false, suspects);
};
