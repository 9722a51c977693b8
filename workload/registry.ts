/** The built-in workloads by name. */

import { createUserModel } from '../checker/models/registry.ts';
import type { UserModel } from '../checker/models/user/user-model.ts';
import { resolveDeclarations } from '../history/declarations/built-in.ts';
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
import { scan } from './scan.ts';
import { set } from './set.ts';
import { type BuiltInWorkload, USER_WORKLOAD_TRAITS, type WorkloadTraits } from './traits.ts';
import { uniqueIds } from './unique-ids.ts';
import { watch } from './watch.ts';
import type { Workload } from './workload.ts';

/** A built-in or user-defined workload whose model and traits are resolved. */
export interface KnownWorkload extends Omit<Workload, 'model' | 'judge'> {
  readonly summary: string;
  readonly model: string | UserModel;
  readonly traits: WorkloadTraits;
}

/** The names whose meaning in this workload is not the built-in one. */
export const resolveOperations = ({ operations, model }: Pick<KnownWorkload, 'operations' | 'model'>) =>
  resolveDeclarations(operations, typeof model !== 'string');

const BUILT_IN_WORKLOADS: readonly BuiltInWorkload[] = [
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
  watch,
  jobs,
  lease,
  lockOrLease,
  scan,
];

export const WORKLOADS: ReadonlyMap<string, KnownWorkload> = new Map(
  BUILT_IN_WORKLOADS.map((workload) => [workload.name, workload]),
);

/** Merges the `model` and `judge` of a user's workload into one field, and adds its traits. Specs call it `name`. */
export function resolveUserWorkload(name: string, { model, judge, ...workload }: Workload): KnownWorkload {
  // In order: a judge function, the model, a model given as `judge`, and detection from the history.
  const checker = typeof judge === 'function' ? judge : (model ?? judge ?? 'auto');
  const checkerName = typeof checker === 'object' ? (checker.name ?? `the model of ${name}`) : name;
  const isRegister = checker === register.model;
  return {
    summary: '',
    ...workload,
    traits: {
      ...USER_WORKLOAD_TRAITS,
      isRegister,
      allowsManyClients: isRegister,
      takesShapes: workload.operations !== undefined,
    },
    model: typeof checker === 'string' ? checker : { ...createUserModel(checkerName, checker), workload: name },
  };
}
