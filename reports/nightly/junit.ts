/**
 * Writes a nightly run as JUnit XML for Jenkins, GitLab and others. Each item (one check of the run) is a test case,
 * and each kind of item is a suite. Violations count as failures. So do vacuous trials, which put nothing to the test.
 * Broken, unknown and skipped items count as errors, so that a run that was cut short does not look green.
 */

import type { NightlyItem, NightlyItemKind, NightlyRun } from '../../history/store/nightly-run.ts';
import { escapeText } from '../escape.ts';
import { DEFAULT_OUT } from './default-out.ts';
import { buildItemReproCommand } from './outcome.ts';
import { describeNightlyRun } from './sentence.ts';
import { describeTestedSystems } from './systems.ts';

const SUITE_NAMES: { readonly [kind in NightlyItemKind]: string } = {
  replay: 'replays of earlier failures',
  corpus: 'regression corpus',
  canary: 'canaries',
  trial: 'trials',
  hunt: 'hunt',
};

export function renderJUnit(run: NightlyRun, out = DEFAULT_OUT): string {
  const suites = (Object.keys(SUITE_NAMES) as NightlyItemKind[])
    .map((kind) => ({ kind, items: run.items.filter((item) => item.kind === kind) }))
    .filter(({ items }) => items.length > 0);
  const tested = describeTestedSystems(run);
  const name = `ordeal nightly ${run.id}${tested === null ? '' : `: ${tested}`}`;
  const lines = [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<testsuites${renderAttributes({ name, ...countResults(run.items) })}>`,
    ...suites.flatMap(({ kind, items }) => renderSuite(run, kind, items, out)),
    '</testsuites>',
  ];
  return `${lines.join('\n')}\n`;
}

function renderSuite(run: NightlyRun, kind: NightlyItemKind, items: readonly NightlyItem[], out: string): string[] {
  const skipped = String(items.filter(({ isExpected }) => isExpected).length);
  const timestamp = new Date(run.startedAt).toISOString().slice(0, 19);
  return [
    `<testsuite${renderAttributes({ name: SUITE_NAMES[kind], ...countResults(items), skipped, timestamp, hostname: run.host })}>`,
    '<properties>',
    ...Object.entries({
      date: run.date,
      plan: run.plan,
      version: run.version,
      commit: run.commit ?? 'unknown',
      sentence: describeNightlyRun(run),
    }).map(([name, value]) => `<property${renderAttributes({ name, value })}/>`),
    '</properties>',
    ...items.flatMap((item) => renderTestCase(item, out)),
    '</testsuite>',
  ];
}

function renderTestCase(item: NightlyItem, out: string): string[] {
  const shard = item.shard === null ? '' : ` (shard ${item.shard})`;
  const openTag = `<testcase${renderAttributes({
    name: `${item.id}${shard}`,
    classname: `ordeal.${item.kind}`,
    time: formatSeconds(item.wallMs ?? 0),
  })}`;
  const element = resultElementOf(item);
  // A known violation that the configuration lists as expected is reported as skipped.
  if (item.isExpected)
    return [`${openTag}>`, `<skipped>${escapeText(`expected violation: ${item.sentence}`)}</skipped>`, '</testcase>'];
  if (element === null) return [`${openTag}/>`];
  const type = item.outcome ?? 'not-run';
  const reproCommand = buildItemReproCommand(out, item);
  const body = [
    item.sentence,
    ...(reproCommand === null ? [] : [`again: ${reproCommand}`]),
    ...(item.report === null ? [] : [`report: ${item.report}`]),
    ...(item.fingerprint === null ? [] : [`failure id: ${item.fingerprint.id} ${item.fingerprint.title}`]),
  ];
  return [
    `${openTag}>`,
    `<${element}${renderAttributes({ type, message: item.sentence || `it is ${item.state}` })}>${escapeText(body.join('\n'))}</${element}>`,
    '</testcase>',
  ];
}

function resultElementOf({ outcome, isExpected }: NightlyItem): 'failure' | 'error' | null {
  if (isExpected) return null;
  switch (outcome) {
    case 'pass':
      return null;
    case 'violation':
    case 'vacuous':
      return 'failure';
    default:
      return 'error';
  }
}

function countResults(items: readonly NightlyItem[]): { readonly [name: string]: string } {
  const elements = items.map(resultElementOf);
  return {
    tests: String(items.length),
    failures: String(elements.filter((element) => element === 'failure').length),
    errors: String(elements.filter((element) => element === 'error').length),
    time: formatSeconds(items.reduce((sum, { wallMs }) => sum + (wallMs ?? 0), 0)),
  };
}

function formatSeconds(milliseconds: number): string {
  return (milliseconds / 1000).toFixed(3);
}

function renderAttributes(values: { readonly [name: string]: string }): string {
  // XML parsers read a line feed in an attribute as a space, so write a space.
  return Object.entries(values)
    .map(([name, value]) => ` ${name}="${escapeText(value.replace(/\s+/g, ' '))}"`)
    .join('');
}
