/**
 * A verdict must not rest on a field that the reader did not understand, so each other way to read such a field is
 * judged too.
 */

import { columnsOption } from '../../history/formats/dialect/columns.ts';
import type { Choice, Doubt } from '../../history/formats/doubts/doubt.ts';
import { plainName } from '../../history/formats/doubts/marks.ts';
import { type ParserOptions, shortJson } from '../../history/formats/format.ts';
import { buildVerdictReasons } from '../../history/reasons/reason.ts';
import type { TrialOutcome } from '../../history/trial-records.ts';
import { type CheckedFile, unreadable } from './checked-file.ts';
import { type Reread, withFlags } from './rereading.ts';

/** Several fields may explain a violation only together. So many of their combinations are tried. */
const COMBINATIONS_MAX = 16;

/**
 * Refuses the file if another reading changes the verdict, and otherwise notes the fields. A refused file gets the
 * flags that mend it.
 */
export async function withDoubts(
  checked: CheckedFile,
  found: readonly Doubt[],
  reread: Reread,
  options: ParserOptions,
): Promise<CheckedFile> {
  const { file, outcome, verdict } = checked;
  if (outcome === 'unknown') return checked;
  const doubts = found.filter((one) => !one.needsProof || isInProof(one, checked));
  const tried = new Map<string, TrialOutcome>();
  const outcomeWith = async ({ columns }: Choice): Promise<TrialOutcome> => {
    if (!tried.has(columns)) {
      const other = await reread({ columns });
      tried.set(columns, other instanceof Error ? 'broken' : (other?.outcome ?? 'unknown'));
    }
    return tried.get(columns) as TrialOutcome;
  };
  const changes = (other?: TrialOutcome): boolean =>
    other !== outcome && (other === 'pass' || other === 'violation' || (other === 'vacuous' && outcome !== 'pass'));
  const flag = (columns: string): string => columnsOption(`${withFlags(options, { columns }).columns}`);
  const ignoring = (some: readonly Doubt[]): string =>
    flag([...new Set(some.map(({ field }) => `ignore=${plainName(field)}`))].join());

  for (const [some, choices] of readingsOf(doubts, outcome)) {
    for (const choice of choices) if (outcome !== 'pass' || !choice.isLenient) await outcomeWith(choice);
    const changing = choices.filter(({ columns }) => changes(tried.get(columns)));
    if (changing.length === 0) continue;
    const offers: string[] = [];
    const offered = some.length > 1 ? changing.slice(0, 2).flatMap((one) => [one.stricter ?? one, one]) : choices;
    for (const choice of offered) {
      const other = await outcomeWith(choice);
      if (other !== 'broken') offers.push(`if ${choice.condition}, use ${flag(choice.columns)} (${other})`);
    }
    const seen = some.map(sighting).join(', and ');
    const advice = [...new Set(offers)].join('; ');
    if (verdict === null) return { ...checked, error: `${checked.error}; ${seen}, and was not read: ${advice}` };
    const error = `${file}: the verdict depends on what Ordeal does not understand: ${seen}; ${advice}; if it means nothing, use ${ignoring(some)} (${outcome})`;
    const { ops, format, reading, ms } = checked;
    return { ...unreadable(file, error, ms), ops, format, ...(reading && { reading }) };
  }
  if (verdict === null) return checked;

  const relevant = doubts.filter((one) =>
    outcome === 'violation' ? isInProof(one, checked) : one.choices.length > 0 || one.remedy,
  );
  const gave = (other: TrialOutcome) => (doubt: Doubt) =>
    doubt.choices.some(({ columns }) => tried.get(columns) === other);
  const open = relevant.filter(gave('unknown'));
  if (open.length > 0) {
    const reason = `${open.map(sighting).join(', and ')}, which Ordeal does not understand, and the limits left it open whether the verdict depends on that; if it means nothing, use ${ignoring(open)} (${outcome})`;
    const unknown = { outcome: 'unknown', valid: 'unknown' } as const;
    const { isolation: _, promises: __, ...rest } = verdict;
    return {
      ...checked,
      ...unknown,
      verdict: { ...rest, ...unknown, anomalies: [], keys: [], ...buildVerdictReasons([reason]) },
    };
  }
  const notes = relevant.map((doubt) => {
    const same = doubt.choices.find(({ columns }) => tried.get(columns) === outcome);
    const where = outcome === 'violation' ? ' and stands on records of the proof' : '';
    const rest = same ? `; the verdict is the same if ${same.condition}: ${flag(same.columns)}` : '';
    return `${sighting(doubt)}, which was not understood${where}${doubt.remedy ? `; ${doubt.remedy}` : rest}`;
  });
  return { ...checked, notes: [...notes, ...checked.notes] };
}

/**
 * Each doubt with its choices, and then all together. A pass needs no combinations, since one contradiction ends it.
 */
function readingsOf(doubts: readonly Doubt[], outcome: TrialOutcome): [readonly Doubt[], readonly Choice[]][] {
  const open = doubts.filter(({ choices }) => choices.length > 0);
  const alone = open.map((doubt): [Doubt[], readonly Choice[]] => [[doubt], doubt.choices]);
  if (open.length < 2 || outcome === 'pass') return alone;
  // What passes with operations that had no effect also passes if their outcome is unknown.
  const useful = open.map(({ field, choices }) => {
    const named = ({ condition, columns, stricter }: Choice): Choice => ({
      condition: `in "${field}" ${condition}`,
      columns,
      ...(stricter && { stricter: named(stricter) }),
    });
    const lenient = choices.filter(({ isLenient }) => isLenient);
    return (lenient.length > 0 ? lenient : choices.slice(0, 1)).map(named);
  });
  const both = (a: Choice, b: Choice): Choice => ({
    condition: `${a.condition} and ${b.condition}`,
    columns: `${a.columns},${b.columns}`,
    ...((a.stricter ?? b.stricter) && { stricter: both(a.stricter ?? a, b.stricter ?? b) }),
  });
  const together = useful.reduce((some, next) =>
    some.flatMap((one) => next.map((other) => both(one, other))).slice(0, COMBINATIONS_MAX),
  );
  return [...alone, [open, together]];
}

function sighting({ field, value, places }: Doubt): string {
  const { line, file } = places[0] ?? {};
  const place = `line ${line}${file === undefined ? '' : ` of ${file}`}`;
  const more = places.length > 1 ? ` (one of ${places.length} such operations)` : '';
  return `"${field}" is ${value === null ? 'empty' : typeof value === 'object' ? 'filled' : shortJson(value)} for the operation on ${place}${more}`;
}

function isInProof({ places }: Doubt, { verdict, lineOf, fileOf }: CheckedFile): boolean {
  const doubted = new Set(places.map(({ line, file }) => `${line} ${file}`));
  const isDoubted = (index: number): boolean => doubted.has(`${lineOf?.(index)} ${fileOf?.(index)}`);
  return verdict?.anomalies.some(({ core }) => core.some(isDoubted)) === true;
}
