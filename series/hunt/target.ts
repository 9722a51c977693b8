import type { SpecNames } from '../../trial/spec/definitions.ts';
import { namedSystem } from '../../trial/spec/definitions.ts';
import type { SpecInput } from '../../trial/spec/schema.ts';
import type { Tested } from '../../trial/spec/tested.ts';

/**
 * What a hunt (a search through many seeds) tests: the fields of a spec that all its trials share. The default is the
 * built-in Raft cluster. Seeds vary `nodes` and `faults` unless they are set here.
 */
export type HuntTarget = Omit<Tested, 'bugs'> &
  Pick<SpecInput, 'deletes' | 'largeValues' | 'nodes' | 'faults' | 'check' | 'date'>;

/** An option may change what a system can do, as `urls` does. */
export const withParsedOptions = <T extends SpecNames>(target: T) => ({
  ...target,
  options: namedSystem(target).options.safeParse(target.options ?? {}).data,
});
