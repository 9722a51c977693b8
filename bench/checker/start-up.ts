/**
 * Compares the processor time of `ordeal check` on ten operations with a user's model, and with a built-in one. It
 * needs GNU time.
 *
 *   node bench/checker/start-up.ts
 */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { COMMAND, describeLoadAverage, measureCheck, scratchDirectory } from '../command.ts';

const ROUNDS = 15;
const MODEL = `export default {
  init: () => null,
  step: (state, { f, value }, result) => (f === 'write' ? value : (result ?? state) === state ? state : undefined),
};`;

const history = join(scratchDirectory, 'history.csv');
const model = join(scratchDirectory, 'register.mjs');
const rows = [0, 1, 2, 3, 4].flatMap((at) => [
  `0,write,${at},,${10 * at},${10 * at + 3}`,
  `1,read,,${at},${10 * at + 2},${10 * at + 6}`,
]);
writeFileSync(history, `client,operation,value,result,start,end\n${rows.join('\n')}\n`);
writeFileSync(model, MODEL);

function measure(name: string): number {
  const { exitCode, processorSeconds } = measureCheck(COMMAND, ['--model', name, history]);
  if (exitCode !== 0) throw new Error(`the check with ${name} ended with the exit code ${exitCode}`);
  return processorSeconds;
}

// Compiles the checkout, and fills the code cache.
measure('register');
const rounds = Array.from({ length: ROUNDS }, () => ({ builtIn: measure('register'), own: measure(model) }));
const median = (figures: number[]): string => (figures.sort((a, b) => a - b)[ROUNDS >> 1] as number).toFixed(2);
console.log(`built-in model: ${median(rounds.map(({ builtIn }) => builtIn))} s`);
console.log(`user's model: ${median(rounds.map(({ own }) => own))} s`);
console.log(`ratio: ${median(rounds.map(({ builtIn, own }) => own / builtIn))}; ${describeLoadAverage()}`);
