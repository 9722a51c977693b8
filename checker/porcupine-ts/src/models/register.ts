/** A register: read, write, compare-and-set. */

import { type Model, type Value, VETTED } from '../model.ts';
import { registerPath } from '../register/register.ts';
import { FLAG, flagOf, refuseInput, VALUE, validatorOf } from '../validate-operation.ts';
import { canonical, sameValue, show } from '../value.ts';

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

const named = (name: string, options: RegisterOptions): RegisterModel => {
  const path = registerPath<RegisterInput, RegisterOutput>(options.initial ?? null, ({ input, output }, encoder) => {
    if (input.f === 'write') encoder.write(input.value);
    else if (input.f === 'cas') encoder.cas(input.expected, input.value, flagOf(output));
    else if (input.f !== 'read') refuseInput(input);
    else if (output !== undefined) encoder.read(output);
  });
  return {
    name,
    [VETTED]: true,
    init: () => options.initial ?? null,
    step(state, input, output) {
      switch (input.f) {
        case 'read':
          return output === undefined || sameValue(state, output) ? state : undefined;
        case 'write':
          return input.value;
        case 'cas': {
          const matches = sameValue(state, input.expected);
          if (output !== undefined && output !== matches) return undefined;
          return matches ? input.value : state;
        }
        default:
          return refuseInput(input);
      }
    },
    key: (state) => (typeof state === 'number' ? state : canonical(state)),
    misfit,
    observes: (input, output) =>
      input.f === 'read' ||
      (input.f === 'cas' && (output === false || (output !== undefined && sameValue(input.expected, input.value)))),
    effect(input, output) {
      if (input.f === 'read') return undefined;
      if (input.f === 'write') return `write ${canonical(input.value)}`;
      return `cas ${canonical(input.expected)} ${canonical(input.value)} ${output ?? '?'}`;
    },
    specialised: path.search,
    searchRefusesMisfits: true,
    cutStates: path.cutStates,
    provides(writer, { input, output }) {
      if (writer.input.f === 'read' || writer.output === false) return undefined;
      const seen = input.f === 'read' ? output : input.f === 'cas' && output === true ? input.expected : undefined;
      return seen !== undefined && sameValue(writer.input.value, seen) ? canonical(seen) : undefined;
    },
    describe(input, output) {
      if (input.f === 'read') return `read → ${show(output)}`;
      if (input.f === 'write') return `write ${show(input.value)}`;
      const answer = output === undefined ? '?' : output === true ? 'ok' : 'did not match';
      return `cas ${show(input.expected)} ⇒ ${show(input.value)} → ${answer}`;
    },
    describeState: show,
  };
};

const misfit = validatorOf({
  read: { output: VALUE },
  write: { input: { value: VALUE } },
  cas: { input: { expected: VALUE, value: VALUE }, output: FLAG },
});

export const register = (options: RegisterOptions = {}): RegisterModel => named('register', options);

/** The same as `register`, under Jepsen's name. */
export const casRegister = (options: RegisterOptions = {}): RegisterModel => named('cas-register', options);
