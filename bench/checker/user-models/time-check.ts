/**
 * Ordeal's side of the benchmark. `time-check key|equal MODEL FILE LIMIT_MS` checks one history several times. It
 * prints the verdict, and the processor milliseconds of the first check and of the fastest. V8's compiler threads count
 * too.
 */

import { readFileSync } from 'node:fs';
import { check } from '../../../checker/porcupine-ts/src/check.ts';
import { SUBJECTS } from './models.ts';

const REPEAT_FOR_MS = 600;

const [comparison, modelName, file = '', limitMs] = process.argv.slice(2);
const { name, init, step, key, equal } = SUBJECTS[modelName as keyof typeof SUBJECTS];
const model = comparison === 'key' ? { name, init, step, key } : { name, init, step, equal };
const history = JSON.parse(readFileSync(file, 'utf8'));
// Node loads `performance` at its first use, which is part of starting up.
performance.now();
const times: number[] = [];
let verdict = '';
while (times.reduce((sum, ms) => sum + ms, 0) < REPEAT_FOR_MS) {
  const before = process.cpuUsage();
  verdict = check(model, history, { explainMax: 0, timeMs: Number(limitMs) }).outcome;
  const { user, system } = process.cpuUsage(before);
  times.push((user + system) / 1000);
}
console.log(verdict, times[0], Math.min(...times));
