/**
 * The sequential specification of a set: add, remove, contains, and reads of the whole set. `init`, `step` and `key`
 * define it, and `misfit` rejects malformed operations. The other fields (see model.ts) speed up the search or improve
 * explanations.
 */

import { type Focus, type Model, partitionBy, type Value, VETTED } from '../model.ts';
import type { CheckOperation } from '../operation.ts';
import { createRegisterFastPath } from '../register/fast-path.ts';
import type { RegisterEncoder } from '../register/history.ts';
import { type Decision, decideFirst } from '../search/decide.ts';
import { createGeneralSearch } from '../search/general.ts';
import { projectElements } from '../sets/project-elements.ts';
import { decideGrowingSet, type SetStep } from '../sets/whole-reads.ts';
import { buildTimeline, type Timeline } from '../timeline.ts';
import {
  createValidator,
  FLAG,
  LIST_OF_VALUES,
  orNull,
  parseFlag,
  throwUnknownOperation,
  VALUE,
} from '../validate-operation.ts';
import { displayValue, Interner, isSameValue, toCanonicalJson } from '../value.ts';

export type SetInput =
  | { readonly f: 'add'; readonly value: Value }
  | { readonly f: 'remove'; readonly value: Value }
  | { readonly f: 'contains'; readonly value: Value }
  | { readonly f: 'read' };

/**
 * contains: whether the element is present. add, remove: whether the set changed, or null if the system does not report
 * that. read: all elements, in any order.
 */
export type SetOutput = boolean | null | readonly Value[];
export type SetModel = Model<ReadonlySet<string>, SetInput, SetOutput>;

/**
 * Each element is a partition, because operations on different elements never affect each other (locality; Horn and
 * Kroening's P-compositionality, FORTE 2015). A history that reads the whole set is not partitioned.
 */
export const set = (): SetModel => ({
  name: 'set',
  [VETTED]: true,
  init: () => new Set(),
  step(state, input, output) {
    if (input.f === 'read') return output === undefined || holdsExactly(state, output) ? state : undefined;
    const element = toCanonicalJson(input.value);
    const isPresent = computePresence(state.has(element), input, output);
    if (isPresent === undefined) return undefined;
    if (isPresent === state.has(element)) return state;
    const next = new Set(state);
    if (isPresent) next.add(element);
    else next.delete(element);
    return next;
  },
  replay() {
    const ids = new Interner();
    /** By element: undefined while it is absent, and otherwise the number of the last read that listed it. */
    const listedBy: (number | undefined)[] = [];
    let size = 0;
    let reads = 0;
    const markListed = (value: Value): boolean => {
      const id = ids.idOf(value);
      const isDue = (listedBy[id] ?? reads) < reads;
      listedBy[id] = reads;
      return isDue;
    };
    return (input, output) => {
      if (input.f === 'read') {
        reads++;
        return output === undefined || (Array.isArray(output) && output.length === size && output.every(markListed));
      }
      const id = ids.idOf(input.value);
      const wasPresent = listedBy[id] !== undefined;
      const isPresent = computePresence(wasPresent, input, output);
      listedBy[id] = isPresent ? reads : undefined;
      size += Number(isPresent) - Number(wasPresent);
      return isPresent !== undefined;
    };
  },
  key: (state) => [...state].sort().join(','),
  misfit: whyInvalid,
  partition: (operations) =>
    operations.some(({ input }) => input.f === 'read') ? [{ key: '', operations }] : partitionByElement(operations),
  observes: ({ f }, output) => f === 'contains' || f === 'read' || output === false,
  effect: (input, output) =>
    input.f === 'read'
      ? undefined
      : `${input.f} ${toCanonicalJson(input.value)} ${output === undefined ? '?' : output === null ? 'any' : String(output)}`,
  specialised(timeline, relaxation) {
    const { operations } = timeline;
    const element = onlyElementOf(operations);
    if (element === null) {
      // Only the general search (null) supports optional operations or another initial state.
      if (relaxation !== undefined) return null;
      const decide = (isOver: () => boolean): Decision | null => {
        const decision = decideGrowingSet(timeline as Timeline<SetInput, Value>);
        if (decision !== null) return decision;
        // The states of a large set are slow to copy, and most violations involve a single element.
        return findViolatingProjection(operations, isOver) === null ? null : { outcome: 'violation', witness: null };
      };
      return decideFirst('reads in order of size', timeline, decide, () => createGeneralSearch(set(), timeline));
    }
    const { initial, ...rest } = relaxation ?? {};
    return asRegister.search(timeline, initial === undefined ? rest : { ...rest, initial: initial.has(element) });
  },
  focus: (operations, _, isOver) => findViolatingProjection(operations, isOver),
  cutStates(operations) {
    const element = onlyElementOf(operations);
    return element === null ? undefined : [new Set(), new Set([element])];
  },
  provides(writer, reader) {
    if (writer.input.f !== 'add' || writer.output === false) return undefined;
    const { value } = writer.input;
    const seen =
      reader.input.f === 'read'
        ? Array.isArray(reader.output) && reader.output.some((element: Value) => isSameValue(element, value))
        : reader.input.f !== 'add' && reader.output === true && isSameValue(value, reader.input.value);
    return seen ? toCanonicalJson(value) : undefined;
  },
  describe: (input, output) =>
    `${input.f}${input.f === 'read' ? '' : ` ${displayValue(input.value)}`}${output === null ? '' : ` → ${displayValue(output)}`}`,
  describeState: (state) => `{${[...state].slice(0, SHOWN_MAX).join(', ')}${state.size > SHOWN_MAX ? ', …' : ''}}`,
});

const whyInvalid = createValidator({
  add: { input: { value: VALUE }, output: orNull(FLAG) },
  remove: { input: { value: VALUE }, output: orNull(FLAG) },
  contains: { input: { value: VALUE }, output: FLAG },
  read: { output: LIST_OF_VALUES },
});

/** Whether the element is present after the operation; undefined if the output is impossible. */
const computePresence = (
  isPresent: boolean,
  input: Exclude<SetInput, { f: 'read' }>,
  output: SetOutput | undefined,
): boolean | undefined => {
  if (input.f === 'contains') return output === undefined || output === isPresent ? isPresent : undefined;
  const adds = input.f === 'add';
  if (!adds && input.f !== 'remove') return throwUnknownOperation(input);
  return typeof output === 'boolean' && output !== (isPresent !== adds) ? undefined : adds;
};

const SHOWN_MAX = 20;

const partitionByElement = partitionBy<SetInput, SetOutput>((input) =>
  input.f === 'read' ? '' : toCanonicalJson(input.value),
);

/** The one element that all operations are about, or null if there are several or the whole set is read. */
const onlyElementOf = (operations: readonly CheckOperation<SetInput, SetOutput>[]): string | null => {
  const [first] = operations;
  if (first === undefined || first.input.f === 'read') return null;
  const { value } = first.input;
  const isOnlyElement = operations.every(({ input }) => input.f !== 'read' && isSameValue(input.value, value));
  return isOnlyElement ? toCanonicalJson(value) : null;
};

const holdsExactly = (state: ReadonlySet<string>, answer: SetOutput): boolean => {
  if (!Array.isArray(answer) || answer.length !== state.size) return false;
  const elements = new Set((answer as readonly Value[]).map(toCanonicalJson));
  return elements.size === state.size && [...elements].every((element) => state.has(element));
};

/** Encodes one element as a register that is true while the element is present. */
export const encodeElement = (
  { input, output }: CheckOperation<SetInput, SetOutput>,
  encoder: RegisterEncoder,
): void => {
  const adds = input.f === 'add';
  if (input.f === 'contains') {
    const found = parseFlag(output);
    if (found !== undefined) encoder.read(found);
  } else if (!adds && input.f !== 'remove') throwUnknownOperation(input);
  else if (output === true) encoder.cas(!adds, adds, true);
  else if (output === false) encoder.read(adds);
  else encoder.write(adds);
};

const asRegister = createRegisterFastPath<SetInput, SetOutput>(false, encodeElement);

/** A non-linearizable projection onto one or two elements, or null if none is found. */
const findViolatingProjection = (
  operations: readonly CheckOperation<SetInput, SetOutput>[],
  isOver: () => boolean,
): Focus<SetInput, SetOutput> | null => {
  if (!operations.some(({ input }) => input.f === 'read')) return null;
  const steps = operations as readonly CheckOperation<SetStep, Value>[];
  return projectElements(steps, (part) => isViolation(part, isOver), isOver) as Focus<SetInput, SetOutput> | null;
};

/** The operations must all be on the same element. */
const isViolation = (operations: readonly CheckOperation<SetStep, Value>[], isOver: () => boolean): boolean =>
  asRegister
    .search(buildTimeline(operations as readonly CheckOperation<SetInput, SetOutput>[]))
    .advance(ELEMENT_STEPS, isOver) === 'violation';

/** The step budget for checking one element in a history with whole-set reads. */
const ELEMENT_STEPS = 20_000;
