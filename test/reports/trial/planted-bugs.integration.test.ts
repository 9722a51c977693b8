/** For each planted bug: what the first screen of its report states agrees with the history and with the page's data. */

import { expect, it } from 'vitest';
import { BUGS } from '../../../cluster/bugs/catalogue.ts';
import { diagnose } from '../../../diagnosis/diagnose.ts';
import type { Operation } from '../../../history/operation.ts';
import { buildStory } from '../../../reports/trial/lanes/story.ts';
import { renderReport } from '../../../reports/trial/report.ts';
import { createSentenceContext } from '../../../reports/trial/sentence/context.ts';
import type { TrialData } from '../../../reports/trial/trial-data.ts';
import { formatValue } from '../../../reports/wording.ts';
import { HOSTED_TRIAL_MS } from '../../../series/hunt/hosted/spec.ts';
import { buildScenarioSpec } from '../../series/hunt/specs.ts';
import { decodeEmbeddedData } from '../embedded-data.ts';
import { textOf } from '../records.ts';
import { simulateSpec } from '../simulated.ts';

/** A seed of a hunt that shows the bug, where seed 1 does not. */
const SEEDS: { readonly [bug: string]: number } = {
  'log-check-by-length': 2,
  'snapshot-last-term-zero': 2,
  'timer-reset-on-any-vote': 2,
  'timer-reset-on-stale-append': 62,
  'fixed-timeouts': 2,
  'no-prevote': 3,
  'no-check-quorum': 2,
  'candidate-ignores-append': 5,
  'vote-keeps-timer': 2,
  'rejected-append-keeps-timer': 2,
  'stale-reply-counted': 15,
  'duplicate-vote-counted': 14,
  'heartbeat-skips-log-check': 2,
  'next-not-after-match': 2,
  'term-read-before-await': 2,
  'first-index-ambiguous': 9,
  'old-leader-commits-on-return': 8,
  'truncate-append-not-atomic': 5,
  'unsynced-restart': 16,
  'corrupt-middle-truncates': 159,
  'large-entry-never-sent': 14,
  'older-snapshot-installed': 2,
  'snapshot-index-regresses': 79,
  'prev-zero-after-compaction': 67,
  'install-keeps-stale-tail': 8,
  'snapshot-and-log-not-atomic': 2,
  'restore-keeps-deleted-keys': 8,
  'read-before-noop': 34,
  'lease-after-aborted-transfer': 130,
  'no-dedupe': 2,
  'timeout-as-failure': 2,
  'config-before-own-term': 2,
  'direct-swap': 2,
  'learner-campaigns': 46,
  'joint-never-left': 5,
  'wiped-disk-same-id': 47,
  'removed-server-disrupts': 3,
  'joint-quorums-pooled': 12,
};

/** The scenario in which each seed shows its bugs. */
// biome-ignore format: a table
const SCENARIOS = { outage: [1, 3, 67, 79], lagging: [2, 12], chased: [5, 9, 14, 62], installs: [8, 34], mixed: [15, 16, 47, 159], changes: [46], 'message-types': [130] };

const NAMES = BUGS.filter(({ breaks }) => breaks.length > 0).map(({ name }) => name);

it.each(NAMES)('the report of %s has one source of facts', async (bug) => {
  const seed = SEEDS[bug] ?? 1;
  const [scenario] = Object.entries(SCENARIOS).find(([, seeds]) => seeds.includes(seed)) ?? [];
  const data = await simulateSpec(buildScenarioSpec(seed, { bugs: [bug], timeMs: HOSTED_TRIAL_MS, scenario }));
  expect(data.trial.outcome).toBe('violation');
  const page = renderReport(data);
  const headline = textOf(/<h1>.*?<\/h1>(\s*<p class="circumstances">.*?<\/p>)?/s.exec(page)?.[0] ?? '').replaceAll(
    '&#39;',
    "'",
  );
  const proof = /<section class="proof".*?<\/section>/s.exec(page)?.[0] ?? '';
  const drawn = checkBars(data, page, proof);
  checkHeadline(data, headline, drawn);
  checkRule(data, headline, proof);
});

/** Returns the operations of the picture. The details and the timeline show the page's embedded data. */
function checkBars(data: TrialData, page: string, proof: string): Operation[] {
  const { record, operations: embedded } = decodeEmbeddedData(page);
  const bars = new Map(
    [...proof.matchAll(/<a href="#op=(\d+)">.*?<title>(.*?)<\/title>/g)].map((bar) => [Number(bar[1]), bar[2]]),
  );
  const story = buildStory(createSentenceContext(data, diagnose(data).primary ?? expect.unreachable()));
  const marks = story.lanes.flatMap(({ name, marks = [] }) => marks.map((mark) => ({ ...mark, lane: name })));
  return [...bars].map(([index, title = '']) => {
    const stored = data.operations[index] as Operation;
    const { node, invokedAt, completedAt, outcome, result } = stored;
    const to = outcome === 'info' ? null : completedAt;
    expect(marks.find(({ operation }) => operation?.index === index)).toMatchObject({
      lane: node,
      from: invokedAt,
      to,
    });
    expect(embedded.find((one) => one.index === index)).toMatchObject({
      node,
      invokedAt,
      completedAt,
      outcome,
      result,
    });
    expect(record.anomalies[0]?.core).toContain(index);
    if (stored.f === 'read' && typeof result === 'number') expect(title).toContain(`→ ${result},`);
    const [shown = '', unit] = /(?:, |at )([\d.]+)(?: to [\d.]+)? (m?s)$/.exec(title)?.slice(1) ?? [];
    const seconds = invokedAt / (unit === 'ms' ? 1e6 : 1e9);
    expect(Math.abs(Number(shown) - seconds)).toBeLessThanOrEqual(10 ** -(shown.split('.')[1]?.length ?? 0));
    return stored;
  });
}

function checkHeadline(data: TrialData, headline: string, drawn: readonly Operation[]): void {
  const mentions = headline.matchAll(
    /client (\d+)'s [^()]*\((?:via )?(n\d+)\)(?: returned (-?\d+)\b| (found nothing))?/gi,
  );
  const calls = [...mentions].map(([mention, client, node, value, nothing]) => {
    const call = drawn.find(
      (one) =>
        one.process === Number(client) &&
        one.node === node &&
        (value === undefined || formatValue(one.result) === value) &&
        (nothing === undefined || (one.outcome === 'ok' && [one.result ?? []].flat().length === 0)),
    );
    return call ?? expect.fail(`the history lacks "${mention}"`);
  });
  const [later, earlier] = calls;
  if (later && earlier && /\) had .*\b(?:earlier|before)\b/.test(headline.split('Cause:')[0] ?? ''))
    expect(earlier.completedAt).toBeLessThanOrEqual(later.invokedAt);
  const seenByClients = data.verdict.anomalies.some(({ violation }) => violation === 'linearizability');
  if (seenByClients) expect(diagnose(data).primary?.violation).toBe('linearizability');
  expect(data.operations.filter(({ completedAt }) => completedAt === null)).toEqual([]);
}

/** The nodes that the rule's sentence names are those of its facts, and the Raft logs mark an entry that it names. */
function checkRule({ verdict }: TrialData, headline: string, proof: string): void {
  const { summary = '', nodes = [], logs = [], index } = verdict.anomalies[0]?.facts ?? {};
  const picture = /<table class="raft-logs".*?<\/table>/s.exec(proof)?.[0];
  if (picture === undefined) return;
  expect(headline.toLowerCase()).toContain(summary.toLowerCase());
  expect(summary).toContain(nodes[0]);
  const marked = /<th scope="col" class="named"><span>(\d+)/.exec(picture)?.[1];
  expect(marked).toBe(String(index));
  expect(summary).toMatch(new RegExp(`\\b${marked}\\b|log is behind`));
  const rows = picture.split('<th scope="row">').slice(1);
  expect(rows).toHaveLength(logs.length);
  for (const row of rows) expect(row).toMatch(/class="entry|ends at entry|empty/);
}
