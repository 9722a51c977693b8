/** Finds the inherited variables that a simulated trial depends on, by running it with blanks for the others. */

import { VARIABLE_NAME, type Variables } from '../../world/environment.ts';
import type { CompleteSpec } from '../spec/schema.ts';
import { trialTraits } from '../spec/traits.ts';
import { addedVariables, blanksOf, inheritedBy, only, recordedVariables, scenarioOf, sizesOf } from './given.ts';
import type { RecordedEnvironment } from './schema.ts';
import { isHarmless, isLocation, isPlain, isRiskyToHide, isSetting, isSwitch } from './variables.ts';

export interface Experiment {
  readonly trace: string;
  /** Other trials run again only if their program seems to read a variable. */
  readonly hasFailed: boolean;
  /** The contents of the user's own files. The variables that they name are tried first. */
  readonly sources: readonly Buffer[];
  /** The trace of a run that inherits just these variables; null if no more runs are allowed. */
  traceWith(inherited: Variables): Promise<string | null>;
}

/** Most binaries contain these names. */
const COMMON = /^(.{1,2}|TERM|USER|LOGNAME|SHELL|HOSTNAME|SSL_CERT_.*)$/;
/** Names from an earlier search of this process. A hunt stores several trials of one program. */
const neededBefore = new Set<string>();

export async function neededEnvironment(spec: CompleteSpec, experiment: Experiment): Promise<RecordedEnvironment> {
  const { trace, hasFailed, sources, traceWith } = experiment;
  const added = addedVariables(spec);
  const before = recordedVariables(spec);
  const inherited = only(inheritedBy(spec), (name) => !Object.hasOwn(added, name));
  const certain = only(
    inherited,
    (name, value) => isSetting(name, value) || before.withheld.includes(name) || isRiskyToHide(name, value, sources),
  );
  const open = Object.keys(inherited).filter((name) => VARIABLE_NAME.test(name) && !Object.hasOwn(certain, name));
  const suspects = open.filter((name) => !isLocation(name) && !COMMON.test(name) && isNamedIn(sources, name));
  const likely = [...open.filter((name) => neededBefore.has(name)), ...suspects];
  const candidates = [...new Set([...likely, ...open.filter((name) => /PATH$|HOME$/.test(name)), ...open])];

  const keeping = (names: readonly string[]): Variables => ({
    ...certain,
    ...only(inherited, (name) => names.includes(name)),
  });
  // Go puts all names into a hash table, which changes the order of its other maps, and so what a server sends.
  // A suspect loses its name all the same, because the program may only ask whether it is set.
  const keptNames = trialTraits(spec).simulatesServers ? open.filter((name) => !suspects.includes(name)) : [];
  const beside = (kept: Variables): Variables => only(inherited, (name) => !Object.hasOwn(kept, name));
  const sizesBeside = (kept: Variables): string => sizesOf(beside(kept), keptNames);
  const repeats = async (kept: Variables): Promise<boolean | null> => {
    const again = await traceWith({ ...blanksOf(sizesBeside(kept)), ...kept });
    return again === null ? null : again === trace;
  };
  const { found, isConfirmed } =
    hasFailed || suspects.length > 0
      ? await fewest(candidates, (names) => repeats(keeping(names)))
      : { found: [], isConfirmed: false };
  for (const name of found) neededBefore.add(name);

  // If the search was cut short, a rerun without a suspect must not count as clean.
  const kept = keeping(hasFailed && !isConfirmed ? [...found, ...suspects] : found);
  const variables = { ...before.variables };
  for (const [name, value] of Object.entries(kept)) {
    if (before.withheld.includes(name)) continue;
    const repeatsWith = (other: string) =>
      repeats({ ...kept, ...only(variables, (one) => one in kept), [name]: other });
    const recorded = await valueToRecord(name, value, sources, repeatsWith);
    if (recorded !== null) variables[name] = recorded;
  }
  const names = [...new Set([...before.withheld, ...Object.keys(kept)])];
  const withheld = names.filter((name) => !Object.hasOwn(variables, name)).sort();
  return { variables, withheld, blanks: sizesBeside(kept), scenario: scenarioOf(spec), trace, isConfirmed };
}

const isNamedIn = (sources: readonly Buffer[], text: string): boolean => sources.some((one) => one.includes(text));

/** The value, a stand-in that gives the same trace, or null if only the name may be recorded. */
async function valueToRecord(
  name: string,
  value: string,
  sources: readonly Buffer[],
  repeatsWith: (other: string) => Promise<boolean | null>,
): Promise<string | null> {
  const mayTell = isPlain(name, value) && isHarmless(name, value);
  if (mayTell && (isSetting(name, value) || isSwitch(value) || isNamedIn(sources, value))) return value;
  // If any other value will do, this may be a password that all nodes share.
  const standIn = 'x'.repeat(value.length);
  if (!isHarmless(name, standIn) || (!mayTell && isRiskyToHide(name, value, sources))) return null;
  const isSame = await repeatsWith(standIn);
  if (isSame) return standIn;
  return mayTell && isSame === false ? value : null;
}

/** Takes few tests if those that are needed come first. `isEnough` ends the search with null. */
export async function fewest(
  candidates: readonly string[],
  isEnough: (names: readonly string[]) => Promise<boolean | null>,
): Promise<{ readonly found: readonly string[]; readonly isConfirmed: boolean }> {
  const found: string[] = [];
  // Together with those found, the first `enough` candidates suffice, and the first `tooFew` do not.
  let tooFew = -1;
  let enough = candidates.length + 1;
  while (enough > 0) {
    const count = Math.min(tooFew < 1 ? tooFew + 1 : 4 * tooFew, (tooFew + enough) >> 1);
    const suffices = await isEnough([...found, ...candidates.slice(0, count)]);
    if (suffices === null || (!suffices && count === candidates.length)) return { found, isConfirmed: false };
    if (suffices) enough = count;
    else tooFew = count;
    if (enough === 0 || enough > tooFew + 1) continue;
    found.push(candidates[tooFew] as string);
    [tooFew, enough] = [-1, tooFew];
  }
  return { found, isConfirmed: true };
}
