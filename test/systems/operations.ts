/** The results of the workloads' operations when run sequentially. */

import { expect } from 'vitest';
import type { Json } from '../../history/operation.ts';
import type { ClientAnswer, RunningSystem } from '../../systems/running-system.ts';

type OperationWithResult = readonly [f: string, key: string | null, value: Json, result: unknown];

export const EXPECTED: readonly OperationWithResult[] = [
  ['read', 'set', null, null],
  ['add', 'set', 3, null],
  ['add', 'set', 3, null],
  ['read', 'set', null, [3]],
  ['enqueue', 'queue', 'b', null],
  ['enqueue', 'queue', 'a', null],
  ['dequeue', 'queue', null, 'b'],
  ['dequeue', 'queue', null, 'a'],
  ['dequeue', 'queue', null, null],
  ['inc', 'counter', 2, 2],
  ['inc', 'counter', 3, 5],
  ['read', 'counter', null, 5],
  ['acquire', 'lock', 'me', expect.any(Number)],
  ['acquire', 'lock', 'you', false],
  ['release', 'lock', 'you', false],
  ['release', 'lock', 'me', true],
  ['generate', null, null, expect.any(Number)],
];

export async function runOperations(system: RunningSystem): Promise<OperationWithResult[]> {
  const connection = system.connect({ client: 0, process: 0, home: 'n1' });
  const answers: OperationWithResult[] = [];
  for (const [f, key, value] of EXPECTED) {
    const answer = await new Promise<ClientAnswer>((resolve) => connection.invoke({ f, key, value }, 60e9, resolve));
    answers.push([f, key, value, answer.error ?? answer.result]);
  }
  connection.close();
  return answers;
}
