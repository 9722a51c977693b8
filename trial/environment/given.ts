/**
 * The environment that a spec gives to ordinary programs.
 *
 * Nobody can tell beforehand which variables a program reads: it may compute their names, in a module that it loads
 * late. Dropping one could hide a bug, so a new trial inherits them all. Its record has only those that it turned out
 * to depend on (needed.ts). That small environment is trusted for one thing: to give the recorded trace again.
 */

import { createHash } from 'node:crypto';
import { inheritedByServers, inheritedVariables, type Variables, variableOf } from '../../world/environment.ts';
import { projectRoot } from '../project/root.ts';
import type { CompleteSpec } from '../spec/schema.ts';
import { trialTraits } from '../spec/traits.ts';
import { isHarmless, isLocation, isRiskyToHide } from './variables.ts';

type Given = Pick<CompleteSpec, 'options' | 'environment'>;

/** About what Linux allows. */
const BLANK_BYTES_MAX = 2_000_000;

export const only = (variables: Variables, isKept: (name: string, value: string) => boolean): Variables =>
  Object.fromEntries(Object.entries(variables).filter(([name, value]) => isKept(name, value)));

export const inheritedBy = (spec: CompleteSpec): Variables =>
  trialTraits(spec).simulatesServers ? inheritedByServers() : inheritedVariables();

/** The options `env.NAME`. Nodes run in directories of their own, so "./" stands for the project. */
export function chosenVariables({ options = {} }: Given): Variables {
  const located = (value: string): string => value.replace(/(?<=^|:)\.(?=\/)/g, () => projectRoot());
  return Object.fromEntries(
    Object.entries(options).flatMap(([option, value]) => {
      const name = variableOf(option);
      return name === null ? [] : [[name, located(String(value))]];
    }),
  );
}

/** Anyone may have written the record, so a value that could do harm counts as withheld. */
export function recordedVariables(spec: Given): { readonly variables: Variables; readonly withheld: string[] } {
  const { variables: written = {}, withheld = [] } = spec.environment ?? {};
  const chosen = chosenVariables(spec);
  const variables = only(written, (name, value) => !Object.hasOwn(chosen, name) && isHarmless(name, value));
  const isOpen = (name: string): boolean => !Object.hasOwn(chosen, name) && !Object.hasOwn(variables, name);
  return { variables, withheld: [...withheld, ...Object.keys(written)].filter(isOpen) };
}

export const addedVariables = (spec: Given): Variables => ({
  ...recordedVariables(spec).variables,
  ...chosenVariables(spec),
});

/** What the recorded trial depended on, and a rerun here does not get. */
export const lackingVariables = (spec: Given): string[] =>
  recordedVariables(spec).withheld.filter((name) => process.env[name] === undefined && !isLocation(name));

export function scenarioOf({ seed, timeMs, nodes, clients, schedule, operations }: CompleteSpec): string {
  const faults = schedule.map(({ kind, at, durationNs }) => [kind, at, durationNs]);
  const text = JSON.stringify([seed, timeMs, nodes, clients, faults, operations]);
  return createHash('sha256').update(text).digest('hex').slice(0, 16);
}

/** What the recorded trial inherited, as far as that mattered. A record cannot take a path away from a script. */
export function recordedInheritance(spec: CompleteSpec, sources: readonly Buffer[]): Variables {
  const { withheld } = recordedVariables(spec);
  const needed = only(
    inheritedBy(spec),
    (name, value) => withheld.includes(name) || (value.startsWith('/') && isRiskyToHide(name, value, sources)),
  );
  return { ...blanksOf(spec.environment?.blanks ?? ''), ...needed };
}

/** Sorted, so that the order tells nothing about the names that are left out. */
export function sizesOf(variables: Variables, keptNames: readonly string[] = []): string {
  const start = (name: string): string => (keptNames.includes(name) ? `${name}=` : `${Buffer.byteLength(name)}+`);
  return Object.entries(variables)
    .map(([name, value]) => start(name) + Buffer.byteLength(value))
    .sort()
    .join(' ');
}

/** Runtimes copy their environment to the heap, so its size decides when they first collect garbage. */
export function blanksOf(sizes: string): Variables {
  const blanks: [string, string][] = [];
  let bytes = 0;
  for (const [, name, ...numbers] of sizes.matchAll(/(?<!\S)(?:([\w.-]+)=|(\d+)\+)(\d+)/g)) {
    const [nameBytes = 0, valueBytes = 0] = numbers.map((number = '0') => Number(number));
    bytes += nameBytes + valueBytes;
    if (bytes > BLANK_BYTES_MAX) break;
    const letters = blanks.length.toString(26).replace(/\d/g, (digit) => 'qrstuvwxyz'.charAt(Number(digit)));
    blanks.push([name ?? letters.padStart(nameBytes, '_').slice(-nameBytes), 'x'.repeat(valueBytes)]);
  }
  return Object.fromEntries(blanks);
}
