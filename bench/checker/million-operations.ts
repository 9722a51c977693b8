/**
 * Times a cold check of a million register operations from 10 clients on 5 values. By default the history is
 * linearizable. With an argument, it ends in that kind of invalid read, and the time includes explaining the violation.
 *
 *   node bench/checker/million-operations.ts [never-written|stale-read]
 */

import { judge } from '../../checker/judge.ts';
import { generateRegisterHistory } from '../../checker/porcupine-ts/bench/histories.ts';
import { check } from '../../checker/porcupine-ts/src/check.ts';
import { casRegister } from '../../checker/porcupine-ts/src/models/register.ts';
import type { Operation } from '../../history/operation.ts';

const [anomaly] = process.argv.slice(2);
const history = generateRegisterHistory({ operations: 1_000_000, clients: 10, values: 5 });

/** Returns the history as Ordeal would record it, followed by writes of 1 and 2 and a read that returns `readValue`. */
function appendInvalidRead(readValue: number): Operation[] {
  const end = history.reduce((latest, operation) => Math.max(latest, operation.return ?? 0), 0);
  const last = [{ f: 'write', value: 1 }, { f: 'write', value: 2 }, { f: 'read' }].map((input, at) => ({
    process: 0,
    input,
    output: input.f === 'read' ? readValue : null,
    call: end + 2 * at + 1,
    return: end + 2 * at + 2,
  }));
  return [...history, ...last].map(({ process, input, output, call, return: completedAt }, index) => ({
    index,
    process,
    f: input.f,
    key: null,
    value: 'value' in input ? (input.value ?? null) : null,
    outcome: 'ok',
    result: output ?? null,
    error: null,
    invokedAt: call,
    completedAt,
    node: null,
  }));
}

const invalidHistory = anomaly === undefined ? null : appendInvalidRead(anomaly === 'stale-read' ? 1 : 99);
const began = performance.now();
const result =
  invalidHistory === null
    ? check(casRegister(), history).outcome
    : (await judge(invalidHistory, { model: 'cas-register' })).anomalies[0]?.shape;
console.log(`${result}: ${Math.round(performance.now() - began)} ms`);
