/** The built-in workloads by name. */

import type { OwnModel } from '../checker/models/own-model.ts';
import { ownModel } from '../checker/models/registry.ts';
import { bank } from './bank.ts';
import { broadcast } from './broadcast.ts';
import { counter } from './counter.ts';
import { echo } from './echo.ts';
import { gCounter } from './g-counter.ts';
import { gSet } from './g-set.ts';
import { jobs } from './jobs.ts';
import { kafka } from './kafka.ts';
import { kv } from './kv.ts';
import { lease } from './lease.ts';
import { linKv } from './lin-kv.ts';
import { listAppend } from './list-append.ts';
import { lock, lockOrLease } from './lock.ts';
import { log } from './log.ts';
import { longFork } from './long-fork.ts';
import { txnListAppend, txnRwRegister } from './maelstrom-transactions.ts';
import { pnCounter } from './pn-counter.ts';
import { queue } from './queue.ts';
import { register } from './register.ts';
import { rwRegister } from './rw-register.ts';
import { set } from './set.ts';
import { AS_WRITTEN, type BuiltInWorkload, type WorkloadTraits } from './traits.ts';
import { uniqueIds } from './unique-ids.ts';
import type { Workload } from './workload.ts';

export interface KnownWorkload extends Omit<Workload, 'model' | 'judge'> {
  readonly summary: string;
  readonly model: string | OwnModel;
  readonly traits: WorkloadTraits;
}

const BUILT_IN: readonly BuiltInWorkload[] = [
  register,
  kv,
  set,
  queue,
  log,
  counter,
  lock,
  uniqueIds,
  listAppend,
  rwRegister,
  bank,
  longFork,
  linKv,
  gSet,
  broadcast,
  pnCounter,
  gCounter,
  kafka,
  txnListAppend,
  txnRwRegister,
  echo,
  jobs,
  lease,
  lockOrLease,
];

export const WORKLOADS: ReadonlyMap<string, KnownWorkload> = new Map(
  BUILT_IN.map((workload) => [workload.name, workload]),
);

/** Settles what judges a user's workload that specs call `name`. */
export function knownWorkload(name: string, { model, judge, ...workload }: Workload): KnownWorkload {
  const own = typeof judge === 'function' ? judge : (model ?? judge ?? 'auto');
  const called = typeof own === 'object' ? (own.name ?? `the model of ${name}`) : name;
  const isRegister = own === register.model;
  return {
    summary: '',
    ...workload,
    traits: { ...AS_WRITTEN, isRegister, allowsManyClients: isRegister },
    model: typeof own === 'string' ? own : { ...ownModel(called, own), workload: name },
  };
}
