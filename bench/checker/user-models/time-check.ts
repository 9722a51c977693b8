/**
 * Ordeal's side of the benchmark. `time-check key|equal|contents MODEL FILE LIMIT_MS` checks one history several times. It
 * prints the verdict, and the processor milliseconds of the first check and of the fastest. V8's compiler threads count
 * too.
 */

import { readFileSync } from 'node:fs';
import { judge } from '../../../checker/judge.ts';
import type { Model } from '../../../checker/models/user/user-model.ts';
import { check } from '../../../checker/porcupine-ts/src/check.ts';
import type { CheckOperation } from '../../../checker/porcupine-ts/src/operation.ts';
import type { Invocation, Json, Operation } from '../../../history/operation.ts';
import { SUBJECTS } from './models.ts';

const REPEAT_FOR_MS = 600;

const [comparison, modelName, file = '', limitMs] = process.argv.slice(2);
const { name, init, step, key, equal } = SUBJECTS[modelName as keyof typeof SUBJECTS];
const model = comparison === 'key' ? { name, init, step, key } : { name, init, step, equal };
const history = JSON.parse(readFileSync(file, 'utf8'));
const timeMs = Number(limitMs);
const recorded = (history as CheckOperation<Invocation, Json>[]).map(
  ({ process, input, output = null, call, return: end }, index): Operation => ({
    ...{ index, process: process as number, f: input.f, key: null, value: input.value ?? null, result: output },
    ...{ outcome: end === null ? 'info' : 'ok', error: null, node: null, invokedAt: call, completedAt: end },
  }),
);
const checkOnce = () =>
  comparison === 'contents'
    ? judge(recorded, { model: { name, own: { init, step } as Model }, timeMs })
    : check(model, history, { explainMax: 0, timeMs });
// Node loads `performance` at its first use, which is part of starting up.
performance.now();
const times: number[] = [];
let verdict = '';
while (times.reduce((sum, ms) => sum + ms, 0) < REPEAT_FOR_MS) {
  const before = process.cpuUsage();
  verdict = (await checkOnce()).outcome;
  const { user, system } = process.cpuUsage(before);
  times.push((user + system) / 1000);
}
console.log(verdict, times[0], Math.min(...times));
