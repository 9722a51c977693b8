/**
 * What several passes have all left out. Nodes and methods are lists, because each pass may leave out different ones.
 */

import { neverAnswered, neverCalled } from './trial/coverage-words.ts';

export interface SharedGaps {
  readonly silentNodes?: readonly string[] | undefined;
  readonly uncalledMethods?: readonly string[] | undefined;
  /** All others, as sentences. */
  readonly gaps?: readonly string[] | undefined;
}

/** Gaps that differ only in their figures are of one kind. */
export const kindOfGap = (text: string): string => text.replace(/\b\d[\d,.]*/g, '');

export function inBoth(one: SharedGaps, other: SharedGaps): SharedGaps {
  const kinds = other.gaps?.map(kindOfGap);
  return {
    silentNodes: one.silentNodes?.filter((node) => other.silentNodes?.includes(node)),
    uncalledMethods: one.uncalledMethods?.filter((name) => other.uncalledMethods?.includes(name)),
    gaps: one.gaps?.filter((text) => kinds?.includes(kindOfGap(text))),
  };
}

export function describeGaps({ silentNodes = [], uncalledMethods = [], gaps = [] }: SharedGaps): string[] {
  return [
    ...(silentNodes.length > 0 ? [neverAnswered(silentNodes)] : []),
    ...gaps,
    ...(uncalledMethods.length > 0 ? [neverCalled(uncalledMethods)] : []),
  ];
}
