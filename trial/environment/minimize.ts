/**
 * Finds the few inherited environment variables that a simulated trial depends on, so that it can be reproduced
 * elsewhere without storing the whole environment and its secrets.
 *
 * The simulator is deterministic, so a set of variables suffices if a rerun with only those gives the same trace hash.
 * The others are replaced by padding: dummy variables of the same size. There are three steps:
 * 1. Order the candidates, with suspects (variables that the user's files mention) and start-up variables first.
 * 2. Search for a small sufficient subset, with one rerun for each test.
 * 3. Decide what to store for each variable: its value, a placeholder, or only its name ("withheld").
 *
 * The search may run out of time. `isConfirmed` is true only if a rerun with the subset did give the same trace. Until
 * then, a failure may depend on any other variable too, so these are listed as `untested`.
 */

import { type EnvVariables, VARIABLE_NAME } from '../../world/environment.ts';
import type { CompleteSpec } from '../spec/schema.ts';
import { worldKindOf } from '../spec/world-kind.ts';
import type { RecordedEnvironment } from './schema.ts';
import {
  buildPaddingEnv,
  encodePaddingSizes,
  filterVariables,
  getInheritedVariables,
  getRecordedVariables,
  getSpecVariables,
  hashScenario,
} from './spec-variables.ts';
import {
  isInstallPathVariable,
  isRiskyToUnset,
  isRuntimeSetting,
  isSafeToApply,
  isSafeToDisclose,
  isSwitch,
} from './variable-safety.ts';

export interface EnvironmentExperiment {
  /** The trace hash of the original run. */
  readonly trace: string;
  /** Whether the trial found a violation. If not, the search runs only if there is a suspect. */
  readonly hasFailed: boolean;
  /** The contents of the user's own files. The variables that they name are tried first. */
  readonly sources: readonly Buffer[];
  /** The trace of a run that inherits just these variables; null if no more runs are allowed. */
  traceWith(inherited: EnvVariables): Promise<string | null>;
}

/** Most binaries contain these names, so a mention does not make them suspects. */
const COMMON_NAME = /^(.{1,2}|TERM|USER|LOGNAME|SHELL|HOSTNAME|SSL_CERT_.*)$/;
/** Loaders and runtimes read these at every start, so they often change a trace although no user's file names them. */
const STARTUP_VARIABLE =
  /^(LD_(LIBRARY_PATH|PRELOAD)|NODE_(EXTRA_CA_CERTS|PATH)|PYTHON(PATH|HOME)|RUBY(LIB|OPT)|\w*JAVA\w*_OPTIONS|CLASSPATH)$/;
/** The results of earlier searches, which are tried first: one command often stores several trials of a program. */
const neededBefore = new Set<string>();

/** The variables that the spec leaves to this process, and those of them that no rerun may drop. */
function listInherited(spec: CompleteSpec, sources: readonly Buffer[]) {
  const fromSpec = getSpecVariables(spec);
  const { withheld } = getRecordedVariables(spec);
  const inherited = filterVariables(getInheritedVariables(spec), (name) => !Object.hasOwn(fromSpec, name));
  const alwaysKept = filterVariables(
    inherited,
    (name, value) => isRuntimeSetting(name, value) || withheld.includes(name) || isRiskyToUnset(name, value, sources),
  );
  return { inherited, alwaysKept };
}

/** What the first rerun of a failure inherits. If that gives the same trace, it is usually the only one. */
export function buildMinimalEnv(spec: CompleteSpec, sources: readonly Buffer[]): EnvVariables {
  const { inherited, alwaysKept } = listInherited(spec, sources);
  const dropped = filterVariables(inherited, (name) => !Object.hasOwn(alwaysKept, name));
  return { ...buildPaddingEnv(encodePaddingSizes(dropped)), ...alwaysKept };
}

export async function minimizeEnvironment(
  spec: CompleteSpec,
  experiment: EnvironmentExperiment,
): Promise<RecordedEnvironment> {
  const { trace, hasFailed, sources } = experiment;
  const traces = new Map<string, string | null>();
  const traceWith = async (variables: EnvVariables): Promise<string | null> => {
    const id = JSON.stringify(variables);
    if (!traces.has(id)) traces.set(id, await experiment.traceWith(variables));
    return traces.get(id) ?? null;
  };
  const alreadyRecorded = getRecordedVariables(spec);
  const { inherited, alwaysKept } = listInherited(spec, sources);
  const droppable = Object.keys(inherited).filter(
    (name) => VARIABLE_NAME.test(name) && !Object.hasOwn(alwaysKept, name),
  );
  const suspects = droppable.filter(
    (name) => !isInstallPathVariable(name) && !COMMON_NAME.test(name) && isMentionedIn(sources, name),
  );
  const startupVariables = droppable.filter((name) => STARTUP_VARIABLE.test(name)).sort();
  const likely = [...droppable.filter((name) => neededBefore.has(name)), ...suspects, ...startupVariables];
  const candidates = [...new Set([...likely, ...droppable.filter((name) => /PATH$|HOME$/.test(name)), ...droppable])];

  const selectVariables = (names: readonly string[]): EnvVariables => ({
    ...alwaysKept,
    ...filterVariables(inherited, (name) => names.includes(name)),
  });
  // For servers, the padding keeps the real names. Go puts all names into a hash table, which changes the order of its
  // other maps, and so what a server sends. A suspect's name is still replaced, because the program may only test
  // whether it is set.
  const keptNames = worldKindOf(spec) === 'servers' ? droppable.filter((name) => !suspects.includes(name)) : [];
  const selectDropped = (kept: EnvVariables): EnvVariables =>
    filterVariables(inherited, (name) => !Object.hasOwn(kept, name));
  const encodeDroppedSizes = (kept: EnvVariables): string => encodePaddingSizes(selectDropped(kept), keptNames);
  const reproduces = async (kept: EnvVariables): Promise<boolean | null> => {
    const rerunTrace = await traceWith({ ...buildPaddingEnv(encodeDroppedSizes(kept)), ...kept });
    return rerunTrace === null ? null : rerunTrace === trace;
  };
  const reproducesWithoutNames = async (kept: EnvVariables): Promise<boolean> =>
    (await traceWith({ ...buildPaddingEnv(encodePaddingSizes(selectDropped(kept))), ...kept })) === trace;
  const isEnough = async (names: readonly string[]): Promise<boolean | null> => {
    // Most failures need at most the likeliest variable, and no real names. One run then shows both.
    const isUsualCase = hasFailed && names.every((name) => name === likely[0]);
    const selected = selectVariables(names);
    return (isUsualCase && (await reproducesWithoutNames(selected))) || reproduces(selected);
  };
  const { found, isConfirmed } =
    hasFailed || suspects.length > 0
      ? await findMinimalSubset(candidates, isEnough)
      : { found: [], isConfirmed: false };
  for (const name of found) neededBefore.add(name);

  // If the search was cut short, keep all suspects, so that a rerun that lacks one cannot count as a pass.
  const kept = selectVariables(hasFailed && !isConfirmed ? [...found, ...suspects] : found);
  const variables = { ...alreadyRecorded.variables };
  for (const [name, value] of Object.entries(kept)) {
    if (alreadyRecorded.withheld.includes(name)) continue;
    const reproducesWith = (replacement: string) =>
      reproduces({
        ...kept,
        ...filterVariables(variables, (recordedName) => recordedName in kept),
        [name]: replacement,
      });
    const recorded = await chooseValueToRecord(name, value, sources, reproducesWith);
    if (recorded !== null) variables[name] = recorded;
  }
  const names = [...new Set([...alreadyRecorded.withheld, ...Object.keys(kept)])];
  const withheld = names.filter((name) => !Object.hasOwn(variables, name)).sort();
  // A failure may be committed as a regression, so its padding keeps the real names only if the trace needs them.
  const recordedValues = filterVariables(variables, (name) => name in kept);
  const canHideNames =
    hasFailed && keptNames.length > 0 && (await reproducesWithoutNames({ ...kept, ...recordedValues }));
  const blanks = canHideNames ? encodePaddingSizes(selectDropped(kept)) : encodeDroppedSizes(kept);
  const isCutShort = hasFailed && [...traces.values()].includes(null);
  const untested = isConfirmed ? [] : droppable.filter((name) => !Object.hasOwn(kept, name)).sort();
  const environment = { variables, withheld, blanks, scenario: hashScenario(spec), trace, isConfirmed };
  return isCutShort ? { ...environment, untested } : environment;
}

const isMentionedIn = (sources: readonly Buffer[], text: string): boolean =>
  sources.some((source) => source.includes(text));

/** Returns the value, a placeholder that gives the same trace, or null if only the name may be recorded. */
async function chooseValueToRecord(
  name: string,
  value: string,
  sources: readonly Buffer[],
  reproducesWith: (replacement: string) => Promise<boolean | null>,
): Promise<string | null> {
  const mayDisclose = isSafeToDisclose(name, value) && isSafeToApply(name, value);
  if (mayDisclose && (isRuntimeSetting(name, value) || isSwitch(value) || isMentionedIn(sources, value))) return value;
  // If any other value will do, this may be a password that all nodes share.
  const placeholder = 'x'.repeat(value.length);
  if (!isSafeToApply(name, placeholder) || (!mayDisclose && isRiskyToUnset(name, value, sources))) return null;
  const isSameTrace = await reproducesWith(placeholder);
  if (isSameTrace) return placeholder;
  return mayDisclose && isSameTrace === false ? value : null;
}

/**
 * Finds a minimal sufficient subset, assuming that adding a candidate never does harm. Each round finds the shortest
 * sufficient prefix by galloping and binary search. Its last element is necessary, and the next round searches the
 * elements before that. So few tests are needed if the necessary candidates come first. `isEnough` returns null to
 * abort the search.
 */
export async function findMinimalSubset(
  candidates: readonly string[],
  isEnough: (names: readonly string[]) => Promise<boolean | null>,
): Promise<{ readonly found: readonly string[]; readonly isConfirmed: boolean }> {
  const found: string[] = [];
  // Together with `found`, a prefix of `sufficientCount` candidates suffices, and one of `insufficientCount` does not.
  let insufficientCount = -1;
  let sufficientCount = candidates.length + 1;
  while (sufficientCount > 0) {
    const gallop = insufficientCount < 1 ? insufficientCount + 1 : 4 * insufficientCount;
    const midpoint = (insufficientCount + sufficientCount) >> 1;
    const count = Math.min(gallop, midpoint);
    const suffices = await isEnough([...found, ...candidates.slice(0, count)]);
    if (suffices === null || (!suffices && count === candidates.length)) return { found, isConfirmed: false };
    if (suffices) sufficientCount = count;
    else insufficientCount = count;
    if (sufficientCount === 0 || sufficientCount > insufficientCount + 1) continue;
    found.push(candidates[insufficientCount] as string);
    sufficientCount = insufficientCount;
    insufficientCount = -1;
  }
  return { found, isConfirmed: true };
}
