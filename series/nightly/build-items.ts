/**
 * Builds the canaries of a nightly run's plan (known bugs that a check must catch), and has what all kinds of item
 * share. All seeds derive from `day`, the date as YYYYMMDD, so every machine builds the same items.
 */

import { below, draws } from '../../runtime/draw.ts';
import { DEFAULT_SYSTEM } from '../../systems/registry.ts';
import { InputError } from '../../trial/input-error.ts';
import { type CanaryConfig, type Config, canarySchema, type Matrix } from '../../trial/project/config.ts';
import { keepsName } from '../../trial/project/layers.ts';
import { printNotes } from '../../trial/project/notes.ts';
import { resolveEntry, specFieldsOf, type TestTarget, withoutUndefined } from '../../trial/project/project.ts';
import { selfTestOf } from '../../trial/spec/choices.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { hasServers, worldKindOf } from '../../trial/spec/world-kind.ts';
import { isSimulated } from '../../world/name.ts';
import { hashOf } from '../hash.ts';
import { chooseDefaultWorld } from '../hunt/planning/plan.ts';
import { chooseCanaryWorkload } from './discover-workloads.ts';
import { estimateTrialMs, longestRealMs, parseConfiguredSpec, sortMatrices } from './matrix.ts';
import type { CanaryItem } from './plan-item.ts';

const SIMULATED_CANARY_ESTIMATE_MS = 5000;
const CANARY_TRIAL_MS = 8000;
/** How far a trial may exceed its estimate before it counts as hung. */
export const SLACK_MS = 120_000;
const CANARY_TRIES = { inVirtualTime: 200, servers: 40, plantedBug: 3, system: 10 } as const;
/** Keeps seeds short enough to type, like those of `ordeal run`. */
export const SEED_LIMIT = 1_000_000_000;

/** The matrices of the project's system. If the project names none and every matrix does, all of them. */
export function listMainMatrices(config: Config): Matrix[] {
  const matrices = sortMatrices(config.matrices);
  const ofProject = matrices.filter((matrix) => keepsName('system', config, matrix));
  return ofProject.length === 0 && config.system === undefined ? matrices : ofProject;
}

/** What the default canaries and regressions test: the project's system, or else one that the matrices test. */
export const resolveMainTarget = (config: Config): TestTarget =>
  resolveEntry(config, listMainMatrices(config)[0] ?? {}).target;

/** As in all items, `check` is a hash of what the item tests, without its seed. */
export function buildCanaryItems(config: Config, day: number): CanaryItem[] {
  const defaultCanaries = selfTestOf(resolveMainTarget(config).system).canaries ?? [];
  const items = (config.canaries ?? defaultCanaries.map((canary) => canarySchema.parse(canary))).map(
    (given): CanaryItem => {
      // Planted bugs test Ordeal's checkers, whatever the project's system is.
      const project = given.bug === undefined ? config : { definitions: config.definitions };
      const { target, notes } = resolveEntry(project, given, 'a canary');
      printNotes(notes);
      const testedFields = specFieldsOf({ ...target, workload: chooseCanaryWorkload(config, target) });
      const { system = DEFAULT_SYSTEM } = testedFields;
      const name = formatCanaryName({ ...given, system });
      const {
        by: expectedCheck,
        world = chooseDefaultWorld(parseConfiguredSpec(`the canary ${name}`, { ...testedFields, seed: 0 })),
      } = given;
      const canary = { ...given, system, world };
      const seed = below(draws(day, `nightly.canary.${name}`)(), SEED_LIMIT);
      const spec = buildCanarySpec({ canary, hunted: testedFields, seed }, 0);
      const realTimeTries = given.bug === undefined ? CANARY_TRIES.system : CANARY_TRIES.plantedBug;
      const simulatedTries = worldKindOf(spec) === 'servers' ? CANARY_TRIES.servers : CANARY_TRIES.inVirtualTime;
      const tries = canary.tries ?? (isSimulated(spec) ? simulatedTries : realTimeTries);
      const id = `canary/${world}/${name.slice(0, 200)}/${expectedCheck}`;
      return {
        id,
        kind: 'canary',
        system,
        check: hashOf(id),
        title: `${name} must be caught by ${expectedCheck} (${world})`,
        canary,
        hunted: testedFields,
        seed,
        tries,
        estimateMs: hasServers(spec) ? estimateTrialMs(spec) : SIMULATED_CANARY_ESTIMATE_MS,
        limitMs: SLACK_MS + (hasServers(spec) ? tries * estimateTrialMs(spec) + longestRealMs(spec) : 0),
      };
    },
  );
  return requireUniqueIds(items, 'canary');
}

/** Names a canary after its planted bug, or after its system and settings, e.g. "etcd:reads=serializable". */
export function formatCanaryName({ bug, system, node, set = {} }: CanaryConfig): string {
  const settings = Object.entries(set).map(([name, value]) => `${name}=${value}`);
  return bug ?? `${node ?? system}${settings.length === 0 ? '' : `:${settings.join()}`}`;
}

/** The spec for one attempt at a canary. */
export function buildCanarySpec(
  { canary, hunted: testedFields, seed }: Pick<CanaryItem, 'canary' | 'hunted' | 'seed'>,
  attempt: number,
): CompleteSpec {
  const { bug, world, by: expectedCheck, faults, time } = canary;
  return parseConfiguredSpec(`the canary ${formatCanaryName(canary)}`, {
    ...testedFields,
    seed: seed + attempt,
    world,
    // A canary for the history checker must not be caught by an invariant first.
    check: { invariants: expectedCheck !== 'linearizability' },
    ...(bug !== undefined && { bugs: [bug], faults: [], timeMs: CANARY_TRIAL_MS, nodes: 3, recoveryMs: 10_000 }),
    ...withoutUndefined({ faults, timeMs: time }),
  });
}

/** Throws InputError for duplicate IDs, whose results would be indistinguishable. */
export function requireUniqueIds<T extends { readonly id: string }>(items: readonly T[], noun: string): T[] {
  const seen = new Set<string>();
  for (const { id } of items) {
    if (seen.has(id))
      throw new InputError(`the configuration has the ${noun} ${id} twice: give each matrix a unique name`);
    seen.add(id);
  }
  return [...items];
}
