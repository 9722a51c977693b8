/**
 * The survey behind `ordeal isolation`: runs Elle's list-append workload at each isolation level that a system offers.
 * Each history is first checked against the level that the system claims. It is then checked against strict
 * serializability, to reveal the anomalies that the claimed level permits.
 */

import { join } from 'node:path';
import { isAtLeast, LEVEL_NAMES, type LevelName } from '../../checker/isolation/src/index.ts';
import { judge } from '../../checker/judge.ts';
import type { Anomaly, Verdict } from '../../checker/verdict.ts';
import { exitCodeOf } from '../../history/outcome.ts';
import type { ResultsDatabase } from '../../history/store/results-database.ts';
import type { SurveyedLevel, SurveyedSystem, SurveyFinding } from '../../reports/isolation/survey.ts';
import { renderReport } from '../../reports/trial/report.ts';
import { buildAnomalySentence } from '../../reports/trial/sentence/verdict.ts';
import type { TrialData } from '../../reports/trial/trial-data.ts';
import { systemOf } from '../../trial/spec/definitions.ts';
import type { SpecFields } from '../../trial/spec/fields.ts';
import { listOptionChoices } from '../../trial/spec/option-choices.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { parseSpec } from '../../trial/spec/spec.ts';
import { loadTrialData } from '../../trial/trial-report.ts';
import { requireReplaceablePage, writeAtomically } from '../../trial/write-file.ts';
import type { Runner } from '../runner.ts';
import { runSeries } from '../series.ts';
import type { TrialSummary } from '../summary.ts';
import { Tally } from '../tally.ts';

/**
 * A few clients sharing a few lists cause the most conflicts. They expose every anomaly within a second
 * (docs/guides/databases.md#test-isolation-levels).
 */
const CLIENTS = 10;

export interface SurveyOptions {
  readonly runner: Runner;
  readonly store: ResultsDatabase;
  /** The command's tally, which gets every trial. */
  readonly parent?: Tally;
  /** Folder for the reports of the examples. */
  readonly out: string;
  /** Trials per level. */
  readonly trials: number;
  readonly signal: AbortSignal;
  /** Called before each trial. */
  readonly onTrial: (system: string, level: string | null) => void;
}

/** Surveys one system. `specs` holds one spec for each of its isolation levels. */
export async function surveySystem(specs: readonly CompleteSpec[], options: SurveyOptions): Promise<SurveyedSystem> {
  const { runner, store: database, signal } = options;
  const { system: name } = specs[0] as CompleteSpec;
  const levels: SurveyedLevel[] = [];
  let title = name;
  for (const spec of specs) {
    function* seededSpecs(): Generator<CompleteSpec> {
      for (let offset = 0; offset < options.trials; offset++) {
        options.onTrial(name, levelOf(spec));
        yield { ...spec, seed: spec.seed + offset };
      }
    }
    const summaries: TrialSummary[] = [];
    const tally = new Tally({ needed: options.trials, parent: options.parent });
    await runSeries(seededSpecs(), runner.executor(spec.world, { purpose: 'single', store: database }), {
      tally,
      signal,
      onTrial: (trial) => summaries.push(trial),
    });
    const trials: SurveyedTrial[] = [];
    for (const { stored } of summaries) {
      const data = stored && loadTrialData(database, stored.id);
      if (data)
        trials.push({ data, strictVerdict: await judge(data.operations, { model: 'list-append', everyKind: true }) });
    }
    title = trials.map(({ data }) => findServerVersion(data)).find((version) => version !== null) ?? title;
    const reasonTexts = summaries.flatMap((trial) => trial.reasons.map(({ text }) => text));
    const reasons = [...new Set([...trials.flatMap(describeOtherFailures), ...reasonTexts])];
    if (summaries.length > 0)
      levels.push({ ...summarizeLevel(spec, trials, options.out), outcome: tally.outcome, reasons });
  }
  return { name, title, levels };
}

/** Describes failures such as crashes and outages. Isolation anomalies are all filed under 'linearizability'. */
const describeOtherFailures = ({ data }: SurveyedTrial): string[] =>
  data.verdict.anomalies
    .filter(({ violation }) => violation !== 'linearizability')
    .map((anomaly) => buildAnomalySentence(data, anomaly));

/**
 * Builds one spec per isolation level, weakest first. Any `model` or `expect` is ignored, because the level decides
 * what is checked.
 */
export function buildLevelSpecs({ model: _model, expect: _expect, ...given }: SpecFields): readonly CompleteSpec[] {
  const shared = {
    ...{ ...given, workload: 'list-append', clients: CLIENTS, ratePerSecond: 0, faults: [] },
    // There are no faults, so a slow answer only means a busy machine.
    operationTimeoutMs: 30_000,
  };
  const levels = listOptionChoices(given).find(({ name }) => name === 'isolation')?.values ?? [];
  if (levels.length === 0) return [parseSpec(shared)];
  const specs = levels.map((isolation) => parseSpec({ ...shared, options: { ...given.options, isolation } }));
  return specs.sort((a, b) => LEVEL_NAMES.indexOf(claimedLevelOf(b)) - LEVEL_NAMES.indexOf(claimedLevelOf(a)));
}

const claimedLevelOf = (spec: CompleteSpec): LevelName => systemOf(spec).guarantees?.isolation ?? 'strict-serializable';

const levelOf = ({ options }: CompleteSpec): string | null => (options?.isolation as string | undefined) ?? null;

interface SurveyedTrial {
  readonly data: TrialData;
  /** The verdict against strict serializability. */
  readonly strictVerdict: Verdict;
}

/** Counts the anomalies of one level by kind, and finds the strongest level that held in all of its trials. */
function summarizeLevel(
  spec: CompleteSpec,
  trials: readonly SurveyedTrial[],
  out: string,
): Omit<SurveyedLevel, 'outcome' | 'reasons'> {
  const claimedLevel = claimedLevelOf(spec);
  const found = new Map<Anomaly['shape'], SurveyFinding>();
  for (const { data, strictVerdict } of trials)
    for (const anomaly of strictVerdict.anomalies) {
      const { shape: kind } = anomaly;
      // `facts.example` is an index into the isolation checker's own list of anomalies.
      const example = strictVerdict.isolation?.anomalies[anomaly.facts.example ?? -1];
      const before = found.get(kind);
      found.set(kind, {
        ...(before ?? { kind, ...writeExampleReport(anomaly, { ...data, verdict: strictVerdict }, spec, out) }),
        count: (example?.count ?? 1) + (before?.count ?? 0),
        forbidden: before?.forbidden === true || (example !== undefined && isAtLeast(claimedLevel, example.breaks)),
      });
    }
  const held = trials.map(({ strictVerdict }) => strictVerdict.isolation?.strongest ?? 'none');
  return {
    name: levelOf(spec),
    promised: claimedLevel,
    held: held.sort((a, b) => rankOf(b) - rankOf(a))[0] ?? 'none',
    trials: trials.map(({ data }) => data.trial.id),
    transactions: trials.reduce((sum, { strictVerdict }) => sum + strictVerdict.statistics.ok, 0),
    findings: [...found.values()],
  };
}

/** Ranks the levels, strongest first. */
const rankOf = (level: LevelName | 'none'): number =>
  level === 'none' ? LEVEL_NAMES.length : LEVEL_NAMES.indexOf(level);

/** Writes a report about this anomaly alone. */
function writeExampleReport(
  anomaly: Anomaly,
  data: TrialData,
  spec: CompleteSpec,
  out: string,
): Pick<SurveyFinding, 'sentence' | 'report'> {
  const report = `reports/${[spec.system, levelOf(spec) ?? 'all', anomaly.shape].join('-').replace(/[^\w-]/g, '-')}.html`;
  const exampleData: TrialData = {
    ...data,
    verdict: { ...data.verdict, anomalies: [anomaly] },
    trial: { ...data.trial, outcome: 'violation', exitCode: exitCodeOf('violation') },
    // `repeat` lists the commands that the report suggests. The history may pass at the claimed level, so remove
    // --expect.
    repeat: data.repeat
      .filter(({ name }) => name === 'check')
      .map((command) => ({ ...command, command: command.command.replace(/ --expect \S+/, ''), expect: null })),
  };
  requireReplaceablePage(join(out, report));
  writeAtomically(join(out, report), renderReport(exampleData), 'give --out another directory');
  return { sentence: buildAnomalySentence(exampleData, anomaly), report };
}

/** The name and version that the server logs at startup. */
function findServerVersion({ logs, trial }: TrialData): string | null {
  const version = new RegExp(`\\b(${trial.system}\\w*) (\\d+(?:\\.\\d+)+)`, 'i');
  for (const { text } of logs) {
    const [, name, number] = version.exec(text) ?? [];
    if (name !== undefined) return `${name} ${number}`;
  }
  return null;
}
