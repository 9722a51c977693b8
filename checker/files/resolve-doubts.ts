/**
 * Keeps a verdict from resting on a field that the parser did not understand, such as a column that might mark
 * operations as failed. The parser reports such a field as a doubt, with choices: the `--columns` settings under which
 * it could be read. check-run.ts calls this to judge the file again under each choice.
 *
 * A lenient choice only makes operations indeterminate, so it cannot turn a pass into a violation.
 */

import { formatColumnsOption } from '../../history/formats/dialect/columns.ts';
import type { AlternativeReading, Doubt } from '../../history/formats/doubts/doubt.ts';
import { sanitiseFieldName } from '../../history/formats/doubts/marks.ts';
import { type ParserOptions, shortJson } from '../../history/formats/format.ts';
import { formatLocation } from '../../history/formats/location.ts';
import { buildVerdictReasons } from '../../history/reasons/reason.ts';
import type { TrialOutcome } from '../../history/trial-records.ts';
import { buildBrokenResult, type CheckedFile } from './checked-file.ts';
import { mergeFlags, type Reread } from './rereading.ts';

/** Several fields may explain a violation only together. At most this many combinations of their choices are tried. */
const COMBINATIONS_MAX = 16;

/** One or more doubted fields, and the other ways to read them. */
interface Alternatives {
  readonly group: readonly Doubt[];
  readonly choices: readonly AlternativeReading[];
}

/**
 * If some choice changes the verdict, returns a broken result that lists the flags to choose from. If a choice is
 * undecided within the limits, the outcome is unknown. Otherwise the verdict stands, with notes on the fields.
 */
export async function resolveDoubts(
  checked: CheckedFile,
  allDoubts: readonly Doubt[],
  reread: Reread,
  options: ParserOptions,
): Promise<CheckedFile> {
  const { file, outcome, verdict } = checked;
  if (outcome === 'unknown') return checked;
  const doubts = allDoubts.filter((doubt) => !doubt.countsOnlyInProof || touchesCore(doubt, checked));
  const outcomeByColumns = new Map<string, TrialOutcome>();
  const outcomeWith = async ({ columns }: AlternativeReading): Promise<TrialOutcome> => {
    if (!outcomeByColumns.has(columns)) {
      const other = await reread({ columns });
      outcomeByColumns.set(columns, other instanceof Error ? 'broken' : (other?.outcome ?? 'unknown'));
    }
    return outcomeByColumns.get(columns) as TrialOutcome;
  };
  const changesVerdict = (other?: TrialOutcome): boolean =>
    other !== outcome && (other === 'pass' || other === 'violation' || (other === 'vacuous' && outcome !== 'pass'));
  const formatFlag = (columns: string): string => formatColumnsOption(`${mergeFlags(options, { columns }).columns}`);
  const formatIgnoreFlag = (group: readonly Doubt[]): string =>
    formatFlag([...new Set(group.map(({ field }) => `ignore=${sanitiseFieldName(field)}`))].join());

  for (const { group, choices } of listAlternatives(doubts, outcome)) {
    for (const choice of choices) if (outcome !== 'pass' || !choice.isLenient) await outcomeWith(choice);
    const changing = choices.filter(({ columns }) => changesVerdict(outcomeByColumns.get(columns)));
    if (changing.length === 0) continue;
    const suggestions: string[] = [];
    // Of combined choices, offer only two, each with its `stricter` variant, which takes the same values as definite
    // outcomes.
    const offered =
      group.length > 1 ? changing.slice(0, 2).flatMap((choice) => [choice.stricter ?? choice, choice]) : choices;
    for (const choice of offered) {
      const other = await outcomeWith(choice);
      if (other !== 'broken') suggestions.push(`if ${choice.condition}, use ${formatFlag(choice.columns)} (${other})`);
    }
    const description = group.map(describeDoubt).join(', and ');
    const advice = [...new Set(suggestions)].join('; ');
    if (verdict === null) return { ...checked, error: `${checked.error}; ${description}, and was not read: ${advice}` };
    const error = `${file}: the verdict depends on what Ordeal does not understand: ${description}; ${advice}; if it means nothing, use ${formatIgnoreFlag(group)} (${outcome})`;
    const { ops, format, reading: parseSummary, ms } = checked;
    return { ...buildBrokenResult(file, error, ms), ops, format, ...(parseSummary && { reading: parseSummary }) };
  }
  if (verdict === null) return checked;

  const relevant = doubts.filter((doubt) => outcome !== 'violation' || touchesCore(doubt, checked));
  const hasChoiceWithOutcome = (other: TrialOutcome) => (doubt: Doubt) =>
    doubt.choices.some(({ columns }) => outcomeByColumns.get(columns) === other);
  const undecided = relevant.filter(hasChoiceWithOutcome('unknown'));
  if (undecided.length > 0) {
    const reason = `${undecided.map(describeDoubt).join(', and ')}, which Ordeal does not understand, and the limits left it open whether the verdict depends on that; if it means nothing, use ${formatIgnoreFlag(undecided)} (${outcome})`;
    const unknown = { outcome: 'unknown', valid: 'unknown' } as const;
    // Drop the results for isolation levels and consistency models, which are now undecided too.
    const { isolation: _, promises: __, ...rest } = verdict;
    return {
      ...checked,
      ...unknown,
      verdict: { ...rest, ...unknown, anomalies: [], keys: [], ...buildVerdictReasons([reason]) },
    };
  }
  const notes = relevant.map((doubt) => {
    const same = doubt.choices.find(({ columns }) => outcomeByColumns.get(columns) === outcome);
    const where = outcome === 'violation' ? ' and stands on records of the proof' : '';
    const rest = same ? `; the verdict is the same if ${same.condition}: ${formatFlag(same.columns)}` : '';
    return `${describeDoubt(doubt)}, which was not understood${where}${doubt.remedy ? `; ${doubt.remedy}` : rest}`;
  });
  return { ...checked, notes: [...notes, ...checked.notes] };
}

/**
 * Lists each doubt with its choices, and then all doubts with their combined choices. A pass needs no combinations,
 * since a single contradiction overturns it.
 */
function listAlternatives(doubts: readonly Doubt[], outcome: TrialOutcome): Alternatives[] {
  const withChoices = doubts.filter(({ choices }) => choices.length > 0);
  const alone = withChoices.map((doubt): Alternatives => ({ group: [doubt], choices: doubt.choices }));
  if (withChoices.length < 2 || outcome === 'pass') return alone;
  // Prefer lenient choices: a history that passes with some operations failed also passes with them indeterminate.
  const useful = withChoices.map(({ field, choices }) => {
    const prefixWithField = ({ condition, columns, stricter }: AlternativeReading): AlternativeReading => ({
      condition: `in "${field}" ${condition}`,
      columns,
      ...(stricter && { stricter: prefixWithField(stricter) }),
    });
    const lenient = choices.filter(({ isLenient }) => isLenient);
    return (lenient.length > 0 ? lenient : choices.slice(0, 1)).map(prefixWithField);
  });
  const combineChoices = (a: AlternativeReading, b: AlternativeReading): AlternativeReading => ({
    condition: `${a.condition} and ${b.condition}`,
    columns: `${a.columns},${b.columns}`,
    ...((a.stricter ?? b.stricter) && { stricter: combineChoices(a.stricter ?? a, b.stricter ?? b) }),
  });
  const together = useful.reduce((combinations, next) =>
    combinations
      .flatMap((combination) => next.map((other) => combineChoices(combination, other)))
      .slice(0, COMBINATIONS_MAX),
  );
  return [...alone, { group: withChoices, choices: together }];
}

function describeDoubt({ field, value, places }: Doubt): string {
  const { line, file } = places[0] ?? {};
  const place = formatLocation(line, file);
  const countNote = places.length > 1 ? ` (one of ${places.length} such operations)` : '';
  return `"${field}" is ${value === null ? 'empty' : typeof value === 'object' ? 'filled' : shortJson(value)} for the operation on ${place}${countNote}`;
}

/** Whether an operation with the doubted field is in an anomaly's core, its minimal violating subhistory. */
function touchesCore({ places }: Doubt, { verdict, locationOf, fileOf }: CheckedFile): boolean {
  const doubted = new Set(places.map(({ line, file }) => `${line} ${file}`));
  const isDoubted = (index: number): boolean => doubted.has(`${locationOf?.(index)} ${fileOf?.(index)}`);
  return verdict?.anomalies.some(({ core }) => core.some(isDoubted)) === true;
}
