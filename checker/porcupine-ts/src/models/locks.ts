/**
 * The sequential specifications of a mutex with an owner, and of a semaphore. `init`, `step` and `key` define each, and
 * `misfit` rejects malformed operations. The other fields (see model.ts) speed up the search or improve explanations.
 */

import { type Model, VETTED } from '../model.ts';
import { createRegisterFastPath } from '../register/fast-path.ts';
import { createValidator, type FieldType, FLAG, parseFlag, throwUnknownOperation } from '../validate-operation.ts';

export interface LockInput {
  readonly f: 'acquire' | 'release';
  readonly owner: string | number;
}

/** True on success. False for an acquire of a lock that is held, or a release by a non-owner. */
export type LockOutput = boolean;

const describeLockOperation = ({ f, owner }: LockInput, output: LockOutput | undefined): string =>
  `${f} by ${owner}${output === true ? '' : ` → ${output === undefined ? '?' : 'refused'}`}`;

const OWNER: FieldType = {
  accepts: (value) => typeof value === 'string' || Number.isFinite(value),
  expected: 'a string or a finite number',
};

/**
 * A mutex is a register that holds its owner: acquire is a compare-and-set from null to the owner, release is the
 * reverse, and a refusal is a mismatch. It can therefore use the register search.
 */
const ownerRegister = createRegisterFastPath<LockInput, LockOutput>(null, ({ input, output }, encoder) => {
  const { f, owner } = input;
  if (!OWNER.accepts(owner)) throwUnknownOperation(input);
  if (f === 'acquire') encoder.cas(null, owner, parseFlag(output));
  else if (f === 'release') encoder.cas(owner, null, parseFlag(output));
  else throwUnknownOperation(input);
});

/**
 * The state is the owner, or null when free. Not reentrant. An acquire with an unknown output succeeds only if the
 * mutex is free.
 */
export const mutex = (): Model<string | number | null, LockInput, LockOutput> => ({
  name: 'mutex',
  [VETTED]: true,
  init: () => null,
  step(state, input, output) {
    const { f, owner } = input;
    if (f !== 'acquire' && f !== 'release') return throwUnknownOperation(input);
    const isPossible = f === 'acquire' ? state === null : state === owner;
    if (output === false) return isPossible ? undefined : state;
    if (isPossible) return f === 'acquire' ? owner : null;
    return output === undefined ? state : undefined;
  },
  key: (state) => (typeof state === 'string' ? `"${state}` : (state ?? 'free')),
  specialised: ownerRegister.search,
  misfit: createValidator({
    acquire: { input: { owner: OWNER }, output: FLAG },
    release: { input: { owner: OWNER }, output: FLAG },
  }),
  observes: (_, output) => output === false,
  effect: ({ f, owner }, output) => `${f} ${typeof owner} ${owner} ${output ?? '?'}`,
  // The possible owners in the middle of a history. One is a placeholder for all other owners, and is never displayed.
  cutStates: (operations) => ownerRegister.cutStates(operations) as readonly (string | number | null)[],
  provides: (writer, reader) =>
    writer.output !== false &&
    writer.input.f === 'acquire' &&
    reader.input.f === 'release' &&
    reader.output === true &&
    writer.input.owner === reader.input.owner
      ? `acquired by ${reader.input.owner}`
      : undefined,
  describe: describeLockOperation,
  describeState: (state) => (state === null ? 'free' : `held by ${state}`),
});

export interface SemaphoreInput {
  readonly f: 'acquire' | 'release';
}

export interface SemaphoreOptions {
  /** How many clients can hold the semaphore at once. */
  readonly permits: number;
}

/**
 * The state is the number of permits left. A release is refused when no permit is held.
 * @throws RangeError unless `permits` is a positive integer
 */
export const semaphore = ({ permits }: SemaphoreOptions): Model<number, SemaphoreInput, LockOutput> => {
  if (!Number.isSafeInteger(permits) || permits < 1)
    throw new RangeError(`a semaphore of ${permits} permits; expected a positive integer`);
  return createSemaphoreModel(permits);
};

const createSemaphoreModel = (permits: number): Model<number, SemaphoreInput, LockOutput> => ({
  name: 'semaphore',
  [VETTED]: true,
  init: () => permits,
  step(state, input, output) {
    const { f } = input;
    if (f !== 'acquire' && f !== 'release') return throwUnknownOperation(input);
    const isPossible = f === 'acquire' ? state > 0 : state < permits;
    if (output === false) return isPossible ? undefined : state;
    if (isPossible) return f === 'acquire' ? state - 1 : state + 1;
    return output === undefined ? state : undefined;
  },
  key: (state) => state,
  misfit: createValidator({ acquire: { output: FLAG }, release: { output: FLAG } }),
  observes: (_, output) => output === false,
  effect: ({ f }, output) => `${f} ${output ?? '?'}`,
  cutStates: () => Array.from({ length: permits + 1 }, (_, left) => permits - left),
  // A refused acquire means that no permits were free. A refused release means that all permits were free.
  stateAfter: ({ f }, output) => (output === false ? (f === 'acquire' ? 0 : permits) : undefined),
  describe: ({ f }, output) => `${f}${output === true ? '' : ` → ${output === undefined ? '?' : 'refused'}`}`,
  describeState: (state) => `${state} of ${permits} left`,
});
