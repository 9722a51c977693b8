import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { ANOMALY_KINDS } from '../../../checker/explain/kinds.ts';
import { judge } from '../../../checker/judge.ts';
import type { Json, Operation, OperationOutcome } from '../../../history/operation.ts';
import { describeTrialVerdict } from '../../../reports/trial/sentence/verdict.ts';
import { trialOfHistory } from '../../../reports/trial/trial-data.ts';
import { parseExpectations } from '../../../trial/spec/expect.ts';

/**
 * Each block of the file is a small history followed by its report text. A line is `client key: f value → answer
 * @from-to outcome error`, with times in milliseconds. Regenerate the file with `npx vitest run
 * test/checker/explain/anomalies.test.ts -u`, then review the diff.
 */
const FILE = fileURLToPath(new URL('./anomalies.txt', import.meta.url));

const MS = 1e6;
const LINE = /^(\d+) (?:([\w-]+): )?(\S+)(?: (?!→)(\S.*?))?(?: → (.*?))? @(\d+)-(\d+)(?: (ok|info|fail)(?: (.*))?)?$/;

function operationOf(line: string, usualKey: string | null): Omit<Operation, 'index'> {
  const [, process, key = usualKey, f = '', value, result, from, to, outcome = 'ok', error = null] =
    LINE.exec(line) ?? [];
  const json = (text: string | undefined): Json => (text === undefined ? null : (JSON.parse(text) as Json));
  return {
    process: Number(process),
    f,
    key,
    value: json(value),
    outcome: outcome as OperationOutcome,
    result: json(result),
    error,
    invokedAt: Number(from) * MS,
    completedAt: outcome === 'info' ? null : Number(to) * MS,
    node: null,
  };
}

const kinds = new Set<string>();

async function explainBlock(block: string): Promise<string> {
  const [title = '', ...lines] = block.split('\n').filter((line) => !/^( |=|$)/.test(line));
  const [, model = '', holdMs, promise, initial] =
    /^([\w-]+)(?: held (\d+) ms)?(?: as ([\w-]+))?(?: from (.*?))?: /.exec(title) ?? [];
  const key = model === 'kv' || model === 'cas-register' ? 'k' : null;
  const operations = lines
    .map((line) => operationOf(line, key))
    .sort((a, b) => a.invokedAt - b.invokedAt)
    .map((one, index) => ({ index, ...one }));
  const verdict = await judge(operations, {
    model,
    ...(holdMs === undefined ? {} : { holdMs: Number(holdMs) }),
    ...(promise === undefined ? {} : { expect: parseExpectations(promise) }),
    ...(initial === undefined ? {} : { initial: JSON.parse(initial) }),
  });
  const [anomaly] = verdict.anomalies;
  for (const { shape } of verdict.anomalies) kinds.add(shape);
  const steps = anomaly?.argument.map(({ text, operations: on }) => `  - ${text} (${on.join(', ')})`) ?? [];
  const sentence = describeTrialVerdict(trialOfHistory('h', operations, verdict, {}, []));
  return [
    title,
    ...lines,
    `= ${anomaly?.shape}, operations ${anomaly?.core.join(', ')}`,
    `  ${sentence}`,
    ...steps,
    '',
  ].join('\n');
}

test('each kind of anomaly has a small history, and a sentence that reads well', async () => {
  const blocks = readFileSync(FILE, 'utf8').split(/^## /m).slice(1);
  const all: string[] = [];
  for (const block of blocks) all.push(`## ${await explainBlock(block)}`);
  await expect(all.join('\n')).toMatchFileSnapshot(FILE);
  const ofSystem = [
    'invariant',
    'unavailable',
    'protocol-error',
    'sanitizer-report',
    'no-progress',
    'no-failover',
    'unreadable',
    'stalled-watch',
    'needless-election',
    'disrupted-leader',
    'cut-off-leader',
  ];
  const isShown = (kind: string): boolean =>
    kinds.has(kind) || [...ofSystem, 'no-leader', 'overdue-campaign', 'left-behind', 'crash', 'judged'].includes(kind);
  expect(Object.keys(ANOMALY_KINDS).filter((kind) => !isShown(kind))).toEqual([]);
});

test.each([
  ['cas-register', 'write 1', 'read → 7', 'read 7', 'never-written'],
  ['cas-register', 'write 1', 'read → 7', 'delete 7', 'never-written'],
  ['queue', 'enqueue 1', 'dequeue → 7', 'dequeue 7', 'never-added'],
  ['kv', 'append "a"', 'get → "az"', 'get "z"', 'never-appended'],
])('%s: after %s and %s, a failed %s is not named as the writer', async (model, write, read, failed, kind) => {
  expect(await explainBlock(`${model}: x\n1 ${write} @0-1\n2 ${read} @2-3\n3 ${failed} @4-5 fail`)).toContain(
    `= ${kind},`,
  );
});
