import { expect, it } from 'vitest';
import { createHostNamer, withHostNames } from '../../../reports/trial/host-names.ts';
import { renderReport } from '../../../reports/trial/report.ts';
import type { TrialData } from '../../../reports/trial/trial-data.ts';
import { staleRead } from '../fixtures.ts';

const plain = await staleRead();
const culprit = plain.operations.find(({ index }) => index === plain.verdict.anomalies[0]?.culprit)!;

const withLine = (text: string, spec: NonNullable<TrialData['trial']['spec']>): TrialData => ({
  ...plain,
  trial: { ...plain.trial, spec: { ...plain.trial.spec, ...spec } },
  logs: [{ at: culprit.invokedAt, node: culprit.node!, level: 'warn', text }],
});

it.each([
  ['dial tcp 10.77.0.2:7000: i/o timeout', 'dial tcp web1:7000: i/o timeout'],
  ['valid for db, not 10.77.0.1.', 'valid for db, not 10.77.0.1 (db).'],
  ['from 10.77.0.254:40000', 'from clients:40000'],
  ['10.77.0.21:1 110.77.0.1:1 10.77.0.1.5 127.0.0.1:80', '10.77.0.21:1 110.77.0.1:1 10.77.0.1.5 127.0.0.1:80'],
])('names the hosts in "%s"', (text, named) => {
  expect(createHostNamer(['db', 'web1'])(text)).toBe(named);
});

it('shows names in a report only if the nodes were hosts', () => {
  expect(renderReport(withLine('lost 10.77.0.2:7000', { network: 'namespaces' }))).toContain('lost n2:7000');
  expect(renderReport(withLine('lost 10.77.0.2:7000', {}))).toContain('lost 10.77.0.2:7000');
});

it('names spare nodes and the hosts in errors, but leaves values as they were', () => {
  const spare = plain.trial.nodes.length + 1;
  const text = `10.77.0.${spare}:80`;
  const operations = [{ ...culprit, error: text, value: text }];
  const named = withHostNames({ ...withLine('', { network: 'namespaces', spares: 1 }), operations });
  expect(named.operations).toMatchObject([{ error: `n${spare}:80`, value: text }]);
});
