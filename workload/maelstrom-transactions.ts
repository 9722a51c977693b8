/**
 * Maelstrom's transactions. Writes may be blind, and keys come in any order, which can deadlock a store that locks them
 * one by one.
 */

import type { WorkloadMicroOp } from '../history/declarations/questions.ts';
import { listAppend } from './list-append.ts';
import { rwRegister } from './rw-register.ts';
import type { BuiltInWorkload } from './traits.ts';
import { buildRead, txn } from './transactions.ts';
import type { Step, Turn } from './workload.ts';

const MICRO_OPS_MAX = 4;

function drawMixedTransaction(write: 'append' | 'w', { draw, key: drawKey, unique, options }: Turn): Step {
  const drawMicroOp = (key: string): WorkloadMicroOp => (draw(2) === 0 ? buildRead(key) : [write, key, unique(key)]);
  const length = 1 + draw(Number(options['max-txn-length'] ?? MICRO_OPS_MAX));
  return txn(Array.from({ length }, () => drawMicroOp(drawKey())));
}

export const txnListAppend = {
  ...listAppend,
  name: 'txn-list-append',
  summary: 'list-append as in Maelstrom: keys in any order',
  traits: { ...listAppend.traits, variantOf: listAppend.name },
  next: (turn) => drawMixedTransaction('append', turn),
} satisfies BuiltInWorkload;

export const txnRwRegister = {
  ...rwRegister,
  name: 'txn-rw-register',
  summary: 'rw-register as in Maelstrom: blind writes, and keys in any order',
  traits: { ...rwRegister.traits, variantOf: rwRegister.name },
  next: (turn) => drawMixedTransaction('w', turn),
} satisfies BuiltInWorkload;
