/**
 * Intersects the coverage gaps of passing trials. A gap is something that a trial did not put to the test. A summary of
 * several trials mentions only the gaps that all of them have, and any gap that casts doubt on a pass.
 */

import { createGap, decodeGaps, doubtsPass, type Gap, textsOf } from '../history/gaps/gap.ts';

/** Nodes that never answered and client methods that were never called are lists, so that they can be intersected. */
export interface SharedGaps {
  readonly silentNodes?: readonly string[] | undefined;
  readonly uncalledMethods?: readonly string[] | undefined;
  /** All other gaps, as sentences, and their codes and remedies. */
  readonly gaps?: readonly string[] | undefined;
  readonly codedGaps?: readonly Gap[] | undefined;
}

/** Strips the numbers from a gap's sentence, so that gaps which differ only in those compare equal. */
export const kindOfGap = (text: string): string => text.replace(/\b\d[\d,.]*/g, '');

export function intersectGaps(first: SharedGaps, second: SharedGaps): SharedGaps {
  const kinds = second.gaps?.map(kindOfGap);
  const [own = [], others = []] = [first, second].map(({ gaps, codedGaps }) => decodeGaps(gaps, codedGaps));
  const kept = own.filter((gap) => doubtsPass(gap) || kinds?.includes(kindOfGap(gap.text)));
  const added = others.filter((gap) => doubtsPass(gap) && !kept.some(({ code }) => code === gap.code));
  return {
    silentNodes: first.silentNodes?.filter((node) => second.silentNodes?.includes(node)),
    uncalledMethods: first.uncalledMethods?.filter((name) => second.uncalledMethods?.includes(name)),
    gaps: textsOf([...kept, ...added]),
    codedGaps: [...(first.codedGaps ?? []), ...added],
  };
}

export function listSharedGaps({ silentNodes = [], uncalledMethods = [], gaps, codedGaps }: SharedGaps): Gap[] {
  return [
    ...(silentNodes.length > 0 ? [createGap('nodes-idle', silentNodes)] : []),
    ...decodeGaps(gaps, codedGaps),
    ...(uncalledMethods.length > 0 ? [createGap('methods-uncalled', uncalledMethods)] : []),
  ];
}
