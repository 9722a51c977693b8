/**
 * Writes a night as JUnit XML for Jenkins, GitLab and others. Each kind of item is a suite, and each item is a test
 * case. Violations count as failures. So do vacuous trials, because they should have tested something. Broken, unknown
 * and skipped items count as errors, so that a night that was cut short does not look green.
 */

import type { NightlyItem, NightlyItemKind, NightlyRun } from '../../history/store/nightly-run.ts';
import { escapeText } from '../escape.ts';
import { headlineOfNight, testedInNight } from './systems.ts';

const SUITES: { readonly [kind in NightlyItemKind]: string } = {
  replay: 'replays of earlier failures',
  corpus: 'regression corpus',
  canary: 'canaries',
  trial: 'trials',
  hunt: 'hunt',
};

export function renderJUnit(night: NightlyRun): string {
  const suites = (Object.keys(SUITES) as NightlyItemKind[])
    .map((kind) => ({ kind, items: night.items.filter((item) => item.kind === kind) }))
    .filter(({ items }) => items.length > 0);
  const tested = testedInNight(night);
  const name = `ordeal nightly ${night.id}${tested === null ? '' : `: ${tested}`}`;
  const lines = [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<testsuites${attributes({ name, ...countsOf(night.items) })}>`,
    ...suites.flatMap(({ kind, items }) => suite(night, kind, items)),
    '</testsuites>',
  ];
  return `${lines.join('\n')}\n`;
}

function suite(night: NightlyRun, kind: NightlyItemKind, items: readonly NightlyItem[]): string[] {
  const skipped = String(items.filter(({ isExpected }) => isExpected).length);
  const timestamp = new Date(night.startedAt).toISOString().slice(0, 19);
  return [
    `<testsuite${attributes({ name: SUITES[kind], ...countsOf(items), skipped, timestamp, hostname: night.host })}>`,
    '<properties>',
    ...Object.entries({
      date: night.date,
      plan: night.plan,
      version: night.version,
      commit: night.commit ?? 'unknown',
      sentence: headlineOfNight(night),
    }).map(([name, value]) => `<property${attributes({ name, value })}/>`),
    '</properties>',
    ...items.flatMap((item) => testcase(item)),
    '</testsuite>',
  ];
}

function testcase(item: NightlyItem): string[] {
  const shard = item.shard === null ? '' : ` (shard ${item.shard})`;
  const open = `<testcase${attributes({
    name: `${item.id}${shard}`,
    classname: `ordeal.${item.kind}`,
    time: seconds(item.wallMs ?? 0),
  })}`;
  const element = elementOf(item);
  if (item.isExpected)
    return [`${open}>`, `<skipped>${escapeText(`expected violation: ${item.sentence}`)}</skipped>`, '</testcase>'];
  if (element === null) return [`${open}/>`];
  const type = item.outcome ?? 'not-run';
  const body = [
    item.sentence,
    ...(item.again === null ? [] : [`again: ${item.again}`]),
    ...(item.report === null ? [] : [`report: ${item.report}`]),
    ...(item.fingerprint === null ? [] : [`fingerprint: ${item.fingerprint.id} ${item.fingerprint.title}`]),
  ];
  return [
    `${open}>`,
    `<${element}${attributes({ type, message: item.sentence || `it is ${item.state}` })}>${escapeText(body.join('\n'))}</${element}>`,
    '</testcase>',
  ];
}

function elementOf({ outcome, isExpected }: NightlyItem): 'failure' | 'error' | null {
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

function countsOf(items: readonly NightlyItem[]): { readonly [name: string]: string } {
  const elements = items.map(elementOf);
  return {
    tests: String(items.length),
    failures: String(elements.filter((element) => element === 'failure').length),
    errors: String(elements.filter((element) => element === 'error').length),
    time: seconds(items.reduce((sum, { wallMs }) => sum + (wallMs ?? 0), 0)),
  };
}

function seconds(milliseconds: number): string {
  return (milliseconds / 1000).toFixed(3);
}

function attributes(values: { readonly [name: string]: string }): string {
  // XML parsers read a line feed in an attribute as a space, so write a space.
  return Object.entries(values)
    .map(([name, value]) => ` ${name}="${escapeText(value.replace(/\s+/g, ' '))}"`)
    .join('');
}
