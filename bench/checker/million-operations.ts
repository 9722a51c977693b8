/**
 * Times a cold check of a million register operations from 10 clients on 5 values. By default the history is
 * linearizable. With an argument, it ends in that kind of invalid read, and the time includes explaining the violation.
 * Usage: `npx tsx bench/checker/million-operations.ts [never-written|stale-read]`
 */

import { judge } from '../../checker/judge.ts';
import { generateRegisterHistory } from '../../checker/porcupine-ts/bench/histories.ts';
import { check } from '../../checker/porcupine-ts/src/check.ts';
import { casRegister } from '../../checker/porcupine-ts/src/models/register.ts';
import type { Operation } from '../../history/operation.ts';

const [anomaly] = process.argv.slice(2);
const history = generateRegisterHistory({ operations: 1_000_000, clients: 10, values: 5 });

/** The history as it would be recorded, followed by writes of 1 and 2 and a read of `found`. */
function endingInRead(found: number): Operation[] {
  const end = history.reduce((latest, one) => Math.max(latest, one.return ?? 0), 0);
  const last = [{ f: 'write', value: 1 }, { f: 'write', value: 2 }, { f: 'read' }].map((input, at) => ({
    process: 0,
    input,
    output: input.f === 'read' ? found : null,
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

const recorded = anomaly === undefined ? null : endingInRead(anomaly === 'stale-read' ? 1 : 99);
const began = performance.now();
const told =
  recorded === null
    ? check(casRegister(), history).outcome
    : (await judge(recorded, { model: 'cas-register' })).anomalies[0]?.shape;
console.log(`${told}: ${Math.round(performance.now() - began)} ms`);
