import type { SpecInput } from '../../trial/spec/schema.ts';

/** The target of a hunt. Default: the built-in cluster. `nodes` and `faults` pin what seeds would vary. */
export type Hunted = Pick<
  SpecInput,
  | 'system'
  | 'options'
  | 'workload'
  | 'deletes'
  | 'model'
  | 'nodes'
  | 'faults'
  | 'expect'
  | 'holdMs'
  | 'check'
  | 'definitions'
>;
