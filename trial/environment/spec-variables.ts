/**
 * Computes the environment variables of programs that run in the simulator, from a trial's spec (its settings).
 *
 * Nobody can tell beforehand which variables a program reads: it may compute their names, in a module that it loads
 * late. Dropping one could hide a bug, so a new trial inherits them all. They may hold secrets, so the stored spec
 * keeps only those that the execution turned out to depend on (see minimize.ts). That reduced environment is trusted
 * for one purpose only: to reproduce the recorded trace hash.
 *
 * A variable is one of:
 * - explicit: the user set it with the option `env.NAME`. It overrides a recorded value.
 * - recorded: its name and value are in `spec.environment`.
 * - withheld: the trial depends on it, but only its name is stored. A rerun inherits its value.
 * - padding: a dummy that replaces an unneeded variable of the same size.
 */

import { createHash } from 'node:crypto';
import {
  type EnvVariables,
  inheritedServerVariables,
  inheritedVariables,
  parseEnvOption,
} from '../../world/environment.ts';
import { projectRoot } from '../project/root.ts';
import type { CompleteSpec } from '../spec/schema.ts';
import { worldKindOf } from '../spec/world-kind.ts';
import { isInstallPathVariable, isRiskyToUnset, isSafeToApply } from './variable-safety.ts';

type SpecEnvironment = Pick<CompleteSpec, 'options' | 'environment'>;

/** Roughly Linux's limit on the size of a process's environment. */
const PADDING_BYTES_MAX = 2_000_000;

export const filterVariables = (
  variables: EnvVariables,
  isKept: (name: string, value: string) => boolean,
): EnvVariables => Object.fromEntries(Object.entries(variables).filter(([name, value]) => isKept(name, value)));

/** The variables of this process that a new trial's programs inherit. */
export const getInheritedVariables = (spec: CompleteSpec): EnvVariables =>
  worldKindOf(spec) === 'servers' ? inheritedServerVariables() : inheritedVariables();

/** The options `env.NAME`. Nodes run in directories of their own, so "./" stands for the project. */
export function getExplicitVariables({ options = {} }: SpecEnvironment): EnvVariables {
  const expandProjectPaths = (value: string): string => value.replace(/(?<=^|:)\.(?=\/)/g, () => projectRoot());
  return Object.fromEntries(
    Object.entries(options).flatMap(([option, value]) => {
      const name = parseEnvOption(option);
      return name === null ? [] : [[name, expandProjectPaths(String(value))]];
    }),
  );
}

/** Reads the stored environment. It may come from a stranger's bundle, so an unsafe value is treated as withheld. */
export function getRecordedVariables(spec: SpecEnvironment): {
  readonly variables: EnvVariables;
  readonly withheld: string[];
} {
  const { variables: stored = {}, withheld = [] } = spec.environment ?? {};
  const explicit = getExplicitVariables(spec);
  const variables = filterVariables(
    stored,
    (name, value) => !Object.hasOwn(explicit, name) && isSafeToApply(name, value),
  );
  const hasNoValue = (name: string): boolean => !Object.hasOwn(explicit, name) && !Object.hasOwn(variables, name);
  return { variables, withheld: [...withheld, ...Object.keys(stored)].filter(hasNoValue) };
}

/** The variables whose values the spec itself supplies. */
export const getSpecVariables = (spec: SpecEnvironment): EnvVariables => ({
  ...getRecordedVariables(spec).variables,
  ...getExplicitVariables(spec),
});

/** The withheld and untested variables that are not set on this machine, apart from installation paths. */
export function findMissingVariables(spec: SpecEnvironment): string[] {
  const given = { ...process.env, ...getExplicitVariables(spec) };
  const names = [...getRecordedVariables(spec).withheld, ...(spec.environment?.untested ?? [])];
  return names.filter((name) => given[name] === undefined && !isInstallPathVariable(name));
}

/** Identifies a trial's inputs. A recorded trace hash can only be expected of a spec with the same digest. */
export function hashScenario({ seed, timeMs, nodes, clients, schedule, operations, date }: CompleteSpec): string {
  const faults = schedule.map(({ kind, at, durationNs }) => [kind, at, durationNs]);
  const text = JSON.stringify([seed, timeMs, nodes, clients, faults, operations, date]);
  return createHash('sha256').update(text).digest('hex').slice(0, 16);
}

/**
 * Builds what a rerun inherits in place of the full environment: padding, and this machine's values of the withheld
 * variables. Paths that the user's files (`sources`) use are always kept, whatever the stored spec says.
 */
export function rebuildInheritedEnv(spec: CompleteSpec, sources: readonly Buffer[]): EnvVariables {
  const { withheld } = getRecordedVariables(spec);
  const needed = filterVariables(
    getInheritedVariables(spec),
    (name, value) => withheld.includes(name) || (value.startsWith('/') && isRiskyToUnset(name, value, sources)),
  );
  return { ...buildPaddingEnv(spec.environment?.blanks ?? ''), ...needed };
}

/**
 * Encodes each variable as "6+3" (bytes of its name and value), or as "EDITOR=3" if it is in `keptNames`. The list is
 * sorted, so that its order reveals nothing about the hidden names.
 */
export function encodePaddingSizes(variables: EnvVariables, keptNames: readonly string[] = []): string {
  const encodeName = (name: string): string => (keptNames.includes(name) ? `${name}=` : `${Buffer.byteLength(name)}+`);
  return Object.entries(variables)
    .map(([name, value]) => encodeName(name) + Buffer.byteLength(value))
    .sort()
    .join(' ');
}

/**
 * Builds dummy variables from the output of `encodePaddingSizes`. Runtimes copy their environment to the heap, so its
 * size decides when they first collect garbage, and thereby the trace.
 */
export function buildPaddingEnv(sizes: string): EnvVariables {
  const padding: [string, string][] = [];
  let bytes = 0;
  for (const [, name, ...numbers] of sizes.matchAll(/(?<!\S)(?:([\w.-]+)=|(\d+)\+)(\d+)/g)) {
    const [nameBytes = 0, valueBytes = 0] = numbers.map((number = '0') => Number(number));
    bytes += nameBytes + valueBytes;
    if (bytes > PADDING_BYTES_MAX) break;
    // Generate a name from the position: base 26, written with letters only.
    const letters = padding.length.toString(26).replace(/\d/g, (digit) => 'qrstuvwxyz'.charAt(Number(digit)));
    padding.push([name ?? letters.padStart(nameBytes, '_').slice(-nameBytes), 'x'.repeat(valueBytes)]);
  }
  return Object.fromEntries(padding);
}
