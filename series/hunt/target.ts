import type { SpecInput } from '../../trial/spec/schema.ts';

/**
 * What a hunt (a search through many seeds) tests: the fields of a spec that all its trials share. The default is the
 * built-in Raft cluster. Seeds vary `nodes` and `faults` unless they are set here.
 */
export type HuntTarget = Pick<
  SpecInput,
  | 'system'
  | 'options'
  | 'network'
  | 'workload'
  | 'deletes'
  | 'largeValues'
  | 'model'
  | 'nodes'
  | 'faults'
  | 'expect'
  | 'holdMs'
  | 'check'
  | 'date'
  | 'definitions'
>;
