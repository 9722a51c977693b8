/**
 * A gap is something that a pass did not test: what was planned, less what was done. A trial, a hunt and a nightly run
 * each list their plan with `expecting`, and `findGaps` subtracts.
 */

import type { z } from 'zod';
import type { gapSchema } from '../schemas/gap.ts';
import { GAPS, type GapCode, type GapKind } from './catalogue.ts';

export type Gap = Readonly<z.output<typeof gapSchema>>;

/** A reader gets this many gaps beside a verdict. The others are details. */
const SHOWN_MAX = 3;
const CODES: readonly string[] = Object.keys(GAPS);

export function createGap<Code extends GapCode>(code: Code, ...data: Parameters<(typeof GAPS)[Code]>): Gap {
  const [text, remedy] = (GAPS[code] as (...given: typeof data) => readonly [string, string])(...data);
  return { code, text, remedy };
}

/** A name, perhaps with the reason to give if it was not done. */
export type Planned = string | readonly [name: string, why: string];

/** The gap that there would be if none of these were done. `findGaps` drops it if it has no names. */
export function expecting(kind: GapKind, planned: Iterable<Planned>): Gap {
  const reasons = new Map<string, string>();
  for (const one of planned) {
    const [name, why] = typeof one === 'string' ? [one, ''] : one;
    reasons.set(name, reasons.get(name) || why);
  }
  const list = [...reasons].map(([name, why]) => (why === '' ? name : `${name} (${why})`)).join(', ');
  const [first = ''] = reasons.keys();
  return { ...createGap(kind, { list, first, reasons: [...reasons.values()] }), missing: Object.fromEntries(reasons) };
}

/** Subtracts what was done from what was planned, and leaves one gap for each kind. Other gaps stay as they are. */
export function findGaps(
  planned: readonly (Gap | false | undefined)[],
  done: { readonly [Kind in GapKind]?: Iterable<string> } = {},
): Gap[] {
  const gaps = planned.filter((gap) => gap !== false && gap !== undefined);
  return [...Map.groupBy(gaps, identifyGap).values()].flatMap((alike) => {
    const first = alike[0] as Gap;
    if (!isKind(first)) return alike;
    const doneNames = new Set(done[first.code]);
    const left = alike.flatMap(({ missing = {} }) => Object.entries(missing)).filter(([name]) => !doneNames.has(name));
    return left.length === 0 ? [] : expecting(first.code, left);
  });
}

/** The gaps that remain after two tests with these gaps: what neither of them did, and what lasts. */
export function combineGaps(first: readonly Gap[], second: readonly Gap[]): Gap[] {
  const shared = first.flatMap((gap) => {
    const other = second.find((candidate) => identifyGap(candidate) === identifyGap(gap));
    if (isLasting(gap) || (other && !isKind(gap))) return gap;
    if (other === undefined || !isKind(gap)) return [];
    const closed = Object.keys(gap.missing).filter((name) => !Object.hasOwn(other.missing ?? {}, name));
    return findGaps([gap], { [gap.code]: closed });
  });
  const isNew = (gap: Gap): boolean => isKind(gap) || !first.some(({ code }) => code === gap.code);
  return findGaps([...shared, ...second.filter((gap) => isLasting(gap) && isNew(gap))]);
}

export const listMissing = (gaps: readonly Gap[], kind: GapKind): string[] =>
  gaps.flatMap(({ code, missing = {} }) => (code === kind ? Object.keys(missing) : []));

/** A stored gap may have a code that this version lacks, or none. */
const isKind = (gap: Gap): gap is Required<Gap> & { readonly code: GapKind } =>
  gap.missing !== undefined && CODES.includes(gap.code);
export const identifyGap = ({ code, text }: Gap): string => code || text;

/** A fault that counted may not have worked. */
const DOUBTS: readonly string[] = ['bypass-unseen', 'targets', 'files-spared'] satisfies GapCode[];
/** A trial without such a gap may not have planned the same, so it does not close it. */
const LASTING = [...DOUBTS, ...(['effects', 'sites', 'fault-differs', 'exclusion-unchecked'] satisfies GapCode[])];

const isLasting = ({ code }: Gap): boolean => LASTING.includes(code);

export const textsOf = (gaps: readonly Gap[]): string[] => gaps.map(({ text }) => text);

/** Pairs stored sentences with their codes and remedies, where they have any. */
export const decodeGaps = (texts: readonly string[] = [], coded: readonly Gap[] = []): Gap[] =>
  texts.map((text) => coded.find((gap) => gap.text === text) ?? { code: '', text, remedy: '' });

export const encodeGaps = (gaps: readonly Gap[]) => ({ gaps: textsOf(gaps), codedGaps: gaps });

/**
 * Sorts by importance, and divides the gaps into those that stand beside the verdict and the rest. Doubts about the
 * pass itself come before what was not tried.
 */
export function rankGaps(gaps: readonly Gap[]): { readonly shown: Gap[]; readonly rest: Gap[] } {
  const rankOf = (gap: Gap): number => {
    if (DOUBTS.includes(gap.code)) return -1;
    return CODES.includes(gap.code) ? CODES.indexOf(gap.code) : CODES.length;
  };
  const ranked = [...new Map(gaps.map((gap) => [gap.text, gap])).values()].sort((a, b) => rankOf(a) - rankOf(b));
  return { shown: ranked.slice(0, SHOWN_MAX), rest: ranked.slice(SHOWN_MAX) };
}
