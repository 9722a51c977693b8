/**
 * Intersects the coverage gaps of passing trials. A gap is something that a trial did not put to the test. A summary of
 * several trials mentions only the gaps that all of them have.
 */

import { describeNeverAnswered, describeNeverCalled } from './trial/coverage.ts';

/** Nodes that never answered and client methods that were never called are lists, so that they can be intersected. */
export interface SharedGaps {
  readonly silentNodes?: readonly string[] | undefined;
  readonly uncalledMethods?: readonly string[] | undefined;
  /** All other gaps, as sentences. */
  readonly gaps?: readonly string[] | undefined;
}

/** Strips the numbers from a gap's sentence, so that gaps which differ only in those compare equal. */
export const kindOfGap = (text: string): string => text.replace(/\b\d[\d,.]*/g, '');

export function intersectGaps(first: SharedGaps, second: SharedGaps): SharedGaps {
  const kinds = second.gaps?.map(kindOfGap);
  return {
    silentNodes: first.silentNodes?.filter((node) => second.silentNodes?.includes(node)),
    uncalledMethods: first.uncalledMethods?.filter((name) => second.uncalledMethods?.includes(name)),
    gaps: first.gaps?.filter((text) => kinds?.includes(kindOfGap(text))),
  };
}

export function describeGaps({ silentNodes = [], uncalledMethods = [], gaps = [] }: SharedGaps): string[] {
  return [
    ...(silentNodes.length > 0 ? [describeNeverAnswered(silentNodes)] : []),
    ...gaps,
    ...(uncalledMethods.length > 0 ? [describeNeverCalled(uncalledMethods)] : []),
  ];
}
