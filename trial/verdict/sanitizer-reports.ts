/**
 * Turns sanitizers' reports into anomalies. One race may show in every trial, so a report must hide nothing: it does
 * not end the trial, and it is added only after everything else has been judged.
 */

import type { Anomaly, Verdict } from '../../checker/verdict.ts';
import { because, buildVerdictReasons, type Reason, reasonsOf } from '../../history/reasons/reason.ts';
import { parseFailureDetail } from '../../history/schemas/failure.ts';
import { SECOND } from '../../history/time-units.ts';

/** The exit code of ThreadSanitizer and of Go's race detector. */
const RACE_EXIT_CODE = 66;
/** They print this if the program ended for a reason of its own. */
const RACE_TOTAL = /ThreadSanitizer: reported \d+ warnings|Found \d+ data race/;
const UBSAN_LINE = /runtime error: |SUMMARY: UndefinedBehaviorSanitizer| {4}#\d+ 0x|^ *\^[~ ]*$/;
/** UBSan halts without a word, so only an exit right after its report is put down to it. */
const UBSAN_HALT_WITHIN_NS = SECOND / 2;

export const isSanitizerReport = ({ shape }: Anomaly): boolean => shape === 'sanitizer-report';

/** `facts.name` is the kind of mistake with its place, and identifies the report. */
export function toSanitizerAnomaly({ text, data }: Reason, at: number): Anomaly {
  return {
    violation: 'crash',
    shape: 'sanitizer-report',
    key: null,
    core: [],
    confirmedBy: null,
    culprit: null,
    at,
    argument: [{ text, operations: [] }],
    facts: { ...data, summary: text, nodes: [String(data.node)] },
  };
}

/**
 * Adds the first report of each name. They are sorted by name, so that the same one leads in every run. An exit that a
 * sanitizer brought about is no second finding.
 */
export function addSanitizerReports(verdict: Verdict, reports: readonly Anomaly[]): Verdict {
  if (reports.length === 0) return verdict;
  // The first node that halts ends the trial, often while others are still looking up the symbols for the same bug.
  const locatedKinds = new Set(reports.filter(({ facts }) => facts.place !== '').map(({ facts }) => facts.kind));
  const informative = reports.filter(({ facts }) => facts.place !== '' || !locatedKinds.has(facts.kind));
  const distinct = [...Map.groupBy(informative, ({ facts }) => facts.name ?? '')]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .flatMap(([, same]) => same.slice(0, 1));
  const others = verdict.anomalies.filter((anomaly) => !reports.some((report) => isHaltAfter(anomaly, report)));
  return {
    ...verdict,
    outcome: 'violation',
    valid: false,
    anomalies: [...others, ...distinct],
    ...(verdict.outcome === 'broken' &&
      buildVerdictReasons([because('also-broken', { why: verdict.reasons[0] ?? '' }), ...reasonsOf(verdict).slice(1)])),
    ...(verdict.outcome === 'vacuous' && buildVerdictReasons([because('also-vacuous'), ...reasonsOf(verdict)])),
  };
}

/** Whether a trial would have been vacuous without its reports. Its further reasons say why. */
export const isAlsoVacuous = ({ reasons }: { readonly reasons: readonly Reason[] }): boolean =>
  reasons.some(({ code }) => code === 'also-vacuous');

function isHaltAfter({ shape, at, facts }: Anomaly, report: Anomaly): boolean {
  const { node, code, output } = parseFailureDetail(facts.detail);
  if (shape !== 'crash' || node !== report.facts.node || output === undefined) return false;
  const lines = output.filter(Boolean);
  if (report.facts.tool === 'UBSan')
    return code === 1 && UBSAN_LINE.test(lines.at(-1) ?? '') && at - report.at < UBSAN_HALT_WITHIN_NS;
  if (lines.some((line) => /==\d+==ABORTING/.test(line))) return true;
  const endsWithReport = lines.at(-1)?.endsWith('='.repeat(18)) === true;
  return code === RACE_EXIT_CODE && endsWithReport && !lines.some((line) => RACE_TOTAL.test(line));
}
