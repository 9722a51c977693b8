/**
 * The sequential specification of a register: read, write, compare-and-set. `init`, `step` and `key` define it, and
 * `misfit` rejects malformed operations. The other fields (see model.ts) speed up the search or improve explanations.
 * The fast path encodes the same semantics as `step`, so change both together.
 */

import { type Model, type Value, VETTED } from '../model.ts';
import { createRegisterFastPath } from '../register/fast-path.ts';
import { createValidator, FLAG, parseFlag, throwUnknownOperation, VALUE } from '../validate-operation.ts';
import { displayValue, isSameValue, toCanonicalJson } from '../value.ts';

export type RegisterInput =
  | { readonly f: 'read' }
  | { readonly f: 'write'; readonly value: Value }
  | { readonly f: 'cas'; readonly expected: Value; readonly value: Value };

/**
 * read: the value. write: ignored. cas: true if it matched, false if it is known not to have matched. A cas that may
 * have failed for another reason had no effect and should be left out of the history.
 */
export type RegisterOutput = Value;

export interface RegisterOptions {
  /** Null (nil) by default. */
  readonly initial?: Value;
}

export type RegisterModel = Model<Value, RegisterInput, RegisterOutput>;

const createRegisterModel = (name: string, options: RegisterOptions): RegisterModel => {
  const fastPath = createRegisterFastPath<RegisterInput, RegisterOutput>(
    options.initial ?? null,
    ({ input, output }, encoder) => {
      if (input.f === 'write') encoder.write(input.value);
      else if (input.f === 'cas') encoder.cas(input.expected, input.value, parseFlag(output));
      else if (input.f !== 'read') throwUnknownOperation(input);
      else if (output !== undefined) encoder.read(output);
    },
  );
  return {
    name,
    [VETTED]: true,
    init: () => options.initial ?? null,
    step(state, input, output) {
      switch (input.f) {
        case 'read':
          return output === undefined || isSameValue(state, output) ? state : undefined;
        case 'write':
          return input.value;
        case 'cas': {
          const matches = isSameValue(state, input.expected);
          if (output !== undefined && output !== matches) return undefined;
          return matches ? input.value : state;
        }
        default:
          return throwUnknownOperation(input);
      }
    },
    key: (state) => (typeof state === 'number' ? state : toCanonicalJson(state)),
    misfit: whyInvalid,
    observes: (input, output) =>
      input.f === 'read' ||
      (input.f === 'cas' && (output === false || (output !== undefined && isSameValue(input.expected, input.value)))),
    effect(input, output) {
      if (input.f === 'read') return undefined;
      if (input.f === 'write') return `write ${toCanonicalJson(input.value)}`;
      return `cas ${toCanonicalJson(input.expected)} ${toCanonicalJson(input.value)} ${output ?? '?'}`;
    },
    specialised: fastPath.search,
    searchRefusesMisfits: true,
    cutStates: fastPath.cutStates,
    provides(writer, { input, output }) {
      if (writer.input.f === 'read' || writer.output === false) return undefined;
      const seen = input.f === 'read' ? output : input.f === 'cas' && output === true ? input.expected : undefined;
      return seen !== undefined && isSameValue(writer.input.value, seen) ? toCanonicalJson(seen) : undefined;
    },
    describe(input, output) {
      if (input.f === 'read') return `read → ${displayValue(output)}`;
      if (input.f === 'write') return `write ${displayValue(input.value)}`;
      const answer = output === undefined ? '?' : output === true ? 'ok' : 'did not match';
      return `cas ${displayValue(input.expected)} ⇒ ${displayValue(input.value)} → ${answer}`;
    },
    describeState: displayValue,
  };
};

const whyInvalid = createValidator({
  read: { output: VALUE },
  write: { input: { value: VALUE } },
  cas: { input: { expected: VALUE, value: VALUE }, output: FLAG },
});

export const register = (options: RegisterOptions = {}): RegisterModel => createRegisterModel('register', options);

/** The same as `register`, under Jepsen's name. */
export const casRegister = (options: RegisterOptions = {}): RegisterModel =>
  createRegisterModel('cas-register', options);
