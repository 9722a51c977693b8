/** A gap is something that a pass did not test. Only the codes of catalogue.ts make one, each with a remedy. */

import type { z } from 'zod';
import type { gapSchema } from '../schemas/gap.ts';
import { GAPS, type GapCode } from './catalogue.ts';

export type Gap = Readonly<z.output<typeof gapSchema>>;

/** A reader gets this many gaps beside a verdict. The others are details. */
const SHOWN_MAX = 3;
const CODES: readonly string[] = Object.keys(GAPS);

export function createGap<Code extends GapCode>(code: Code, ...data: Parameters<(typeof GAPS)[Code]>): Gap {
  const [text, remedy] = (GAPS[code] as (...given: typeof data) => readonly [string, string])(...data);
  return { code, text, remedy };
}

const DOUBTS: readonly string[] = ['bypass-unseen', 'target-unproved', 'files-spared'] satisfies GapCode[];

/** Whether a fault that counted may not have worked. Another trial's pass does not close such a gap. */
export const doubtsPass = ({ code }: Gap): boolean => DOUBTS.includes(code);

export const textsOf = (gaps: readonly Gap[]): string[] => gaps.map(({ text }) => text);

/** Pairs stored sentences with their codes and remedies, where they have any. */
export const decodeGaps = (texts: readonly string[] = [], coded: readonly Gap[] = []): Gap[] =>
  texts.map((text) => coded.find((gap) => gap.text === text) ?? { code: '', text, remedy: '' });

/**
 * Sorts by importance, and divides the gaps into those that stand beside the verdict and the rest. Doubts about the
 * pass itself come before what was not tried.
 */
export function rankGaps(gaps: readonly Gap[]): { readonly shown: Gap[]; readonly rest: Gap[] } {
  const rankOf = (gap: Gap): number => {
    if (doubtsPass(gap)) return -1;
    return CODES.includes(gap.code) ? CODES.indexOf(gap.code) : CODES.length;
  };
  const ranked = [...new Map(gaps.map((gap) => [gap.text, gap])).values()].sort((a, b) => rankOf(a) - rankOf(b));
  return { shown: ranked.slice(0, SHOWN_MAX), rest: ranked.slice(SHOWN_MAX) };
}
