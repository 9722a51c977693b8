/**
 * What a trial tests: a store, and the promise that it must keep. The other fields of a spec say how it is tested.
 * Every spec that is derived from another one keeps these.
 */

import type { SpecInput } from './schema.ts';

export const TESTED_FIELDS = [
  'system',
  'options',
  'workload',
  'model',
  'expect',
  'bugs',
  'network',
  'holdMs',
  'definitions',
] as const satisfies (keyof SpecInput)[];

type TestedField = (typeof TESTED_FIELDS)[number];

export type Tested = Pick<SpecInput, TestedField>;

export const selectTestedFields = <Fields extends Tested>(spec: Fields) =>
  Object.fromEntries(TESTED_FIELDS.map((name) => [name, spec[name]])) as Pick<Fields, TestedField>;
