/**
 * Builds the items of a nightly run's plan from the configuration, for plan.ts: canaries (known bugs that a check must
 * catch), trials for the cells of the test matrices, and the hunt (a random search in the remaining time). All seeds
 * derive from `day`, the date as YYYYMMDD, so every machine builds the same items.
 */

import { createHash } from 'node:crypto';
import { NIGHTLY_ITEMS_MAX } from '../../history/store/nightly-run.ts';
import { below, draws, shuffle } from '../../seed/draw.ts';
import { DEFAULT_SYSTEM } from '../../systems/registry.ts';
import { InputError } from '../../trial/input-error.ts';
import { type CanaryConfig, type Config, canarySchema } from '../../trial/project/config.ts';
import { listDefaultWorkloads } from '../../trial/project/default-trials.ts';
import { keepsName } from '../../trial/project/layers.ts';
import { printNotes } from '../../trial/project/notes.ts';
import { resolveEntry, specFieldsOf, type TestTarget, withoutUndefined } from '../../trial/project/project.ts';
import { selfTestOf } from '../../trial/spec/choices.ts';
import { systemOf } from '../../trial/spec/definitions.ts';
import { listPossibleFaults } from '../../trial/spec/possible-faults.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { parseSpec } from '../../trial/spec/spec.ts';
import { trialTraits } from '../../trial/spec/traits.ts';
import { chooseDefaultWorld } from '../hunt/processes/plan.ts';
import { chooseHostedWorkloads } from '../hunt/workloads.ts';
import { runsSlowly } from '../slow-trials.ts';
import { estimateTrialMs, longestRealMs, type MatrixCell, parseConfiguredSpec } from './matrix.ts';
import type { CanaryItem, HuntItem, TrialItem } from './plan-item.ts';

const SIMULATED_CANARY_ESTIMATE_MS = 5000;
const CANARY_TRIAL_MS = 8000;
/** How far a trial may exceed its estimate before it counts as hung. */
export const SLACK_MS = 120_000;
const CANARY_TRIES = { inVirtualTime: 200, servers: 40, plantedBug: 3, system: 10 } as const;
/** Keeps seeds short enough to type, like those of `ordeal run`. */
const SEED_LIMIT = 1_000_000_000;

export const hashOf = (value: unknown): string =>
  createHash('sha256').update(JSON.stringify(value)).digest('hex').slice(0, 12);

/** What the hunt and the default canaries test: the project's system, or else the one that the matrices test. */
export function resolveMainTarget(config: Config): TestTarget {
  const { matrices } = config;
  const matrix =
    matrices.find((candidate) => keepsName('system', config, candidate)) ??
    (config.system === undefined ? matrices[0] : undefined);
  const { target } = resolveEntry(config, matrix ?? {});
  if (matrix?.workloads === undefined) return target;
  const workload = target.workload ?? matrix.workloads[0];
  // A matrix's `model` and `expect` apply only to its own workloads.
  const isOfMatrix = matrix.workloads.some((name) => keepsName('workload', { workload }, { workload: name }));
  return resolveEntry(config, { ...matrix, workload, ...(!isOfMatrix && { model: undefined, expect: undefined }) })
    .target;
}

/** As in all items, `check` is a hash of what the item tests, without its seed. */
export function buildCanaryItems(config: Config, day: number): CanaryItem[] {
  const defaultCanaries = selfTestOf(resolveMainTarget(config).system).canaries ?? [];
  const items = (config.canaries ?? defaultCanaries.map((canary) => canarySchema.parse(canary))).map(
    (given): CanaryItem => {
      // Planted bugs test Ordeal's checkers, whatever the project's system is.
      const project = given.bug === undefined ? config : { definitions: config.definitions };
      const { target, notes } = resolveEntry(project, given, 'a canary');
      printNotes(notes);
      const testedFields = specFieldsOf({ ...target, workload: listDefaultWorkloads(target)[0] });
      const { system = DEFAULT_SYSTEM } = testedFields;
      const name = formatCanaryName({ ...given, system });
      const {
        by: expectedCheck,
        world = chooseDefaultWorld(parseConfiguredSpec(`the canary ${name}`, { ...testedFields, seed: 0 })),
      } = given;
      const canary = { ...given, system, world };
      const seed = below(draws(day, `nightly.canary.${name}`)(), SEED_LIMIT);
      const spec = buildCanarySpec({ canary, hunted: testedFields, seed }, 0);
      const { hasRealTime, simulatesServers } = trialTraits(spec);
      const realTimeTries = given.bug === undefined ? CANARY_TRIES.system : CANARY_TRIES.plantedBug;
      const simulatedTries = simulatesServers ? CANARY_TRIES.servers : CANARY_TRIES.inVirtualTime;
      const tries = canary.tries ?? (hasRealTime ? realTimeTries : simulatedTries);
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
        estimateMs: runsSlowly(spec) ? estimateTrialMs(spec) : SIMULATED_CANARY_ESTIMATE_MS,
        limitMs: SLACK_MS + (runsSlowly(spec) ? tries * estimateTrialMs(spec) + longestRealMs(spec) : 0),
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

/**
 * Plans rounds of trials. Each round covers every cell once, in a new random order. A matrix with a number of `seeds`
 * gets that many rounds, and the others go on until `availableMs` is used up. `unplanned` lists the cells that got no
 * trial.
 */
export function buildTrialItems(given: readonly MatrixCell[], day: number, availableMs: number) {
  const all = requireUniqueIds(given, 'matrix cell');
  const cells = all.filter(({ matrix, estimateMs }) => matrix.seeds !== null || estimateMs <= availableMs);
  const starved = all.find(({ matrix }) => !cells.some((cell) => cell.matrix === matrix));
  if (starved !== undefined)
    throw new InputError(
      `the budget leaves no time for a single trial of the matrix "${starved.matrix.name}" ` +
        `after canaries and the hunt (${Math.ceil((starved.estimateMs - availableMs) / 1000)} s short): ` +
        'raise --budget, or shorten the time in the matrices',
    );
  const order = draws(day, 'nightly.order');
  const items: TrialItem[] = [];
  const unplanned = new Set(all.map(({ id }) => id));
  let leftMs = availableMs;
  let isFull = false;
  let countBeforeRound = -1;
  for (let round = 0; items.length > countBeforeRound && items.length <= NIGHTLY_ITEMS_MAX; round++) {
    countBeforeRound = items.length;
    for (const cell of shuffle(order, round, cells)) {
      const { matrix, estimateMs } = cell;
      isFull ||= matrix.seeds === null && leftMs < estimateMs;
      if (matrix.seeds === null ? isFull : round >= matrix.seeds) continue;
      items.push(buildTrialItem(cell, day, round));
      unplanned.delete(cell.id);
      leftMs -= estimateMs;
    }
  }
  return { items, unplanned: [...unplanned] };
}

function buildTrialItem({ id, matrix, spec: unseeded, estimateMs }: MatrixCell, day: number, round: number): TrialItem {
  const seed = below(draws(day, `nightly.trial.${id}`)(round), SEED_LIMIT);
  const spec = parseSpec({ ...unseeded, seed });
  const { system, world, workload, model, faults, nodes, reads } = spec;
  return {
    id: `trial/${id}/s${seed}`,
    kind: 'trial',
    system,
    check: hashOf([system, unseeded.options, world, workload, model, faults, nodes, reads]),
    title: `${workload} under ${faults.join(', ') || 'no faults'}`,
    seed,
    spec,
    isSpare: matrix.seeds === null && round > 0,
    estimateMs,
    limitMs: longestRealMs(spec) + SLACK_MS,
  };
}

/** Enough for the determinism check and a few seeds, even if they must run on processes. */
const PROGRAM_HUNT_MIN_MS = 10_000;

/** Plans no hunt of slow trials if its share of the budget is too short for one trial. */
export function buildHuntItems(config: Config, day: number, bugs: readonly string[], share: number): HuntItem[] {
  const target = resolveMainTarget(config);
  const { time = null, finds, world = chooseDefaultWorld(target) } = config.hunt;
  // A user's matrices say which faults and sizes the store is meant to survive.
  const isBuiltIn = (target.system ?? DEFAULT_SYSTEM) === DEFAULT_SYSTEM;
  const userMatrices = isBuiltIn
    ? []
    : config.matrices.filter((matrix) => resolveEntry(config, matrix).target.system === target.system);
  const matrixFaults =
    userMatrices.length > 0 && userMatrices.every((matrix) => matrix.faults)
      ? userMatrices.flatMap(({ faults = [] }) => faults.flat())
      : null;
  const sizes = [...new Set(userMatrices.flatMap(({ nodes }) => nodes))];
  const [workload] = listDefaultWorkloads(target);
  const fields = {
    ...specFieldsOf(target),
    ...withoutUndefined({ nodes: sizes.length === 1 ? sizes[0] : undefined, faults: config.hunt.faults }),
  };
  const spec = parseConfiguredSpec('the hunt', {
    ...fields,
    workload,
    world,
    timeMs: time ?? undefined,
    seed: 0,
    bugs: [...bugs],
  });
  const mayUseBothWorlds = config.hunt.world === undefined && systemOf(spec).runsPrograms === true;
  const leastMs = mayUseBothWorlds ? PROGRAM_HUNT_MIN_MS : runsSlowly(spec) ? estimateTrialMs(spec) : 0;
  if (config.matrices.length > 0 && share * config.budget < leastMs) return [];
  const choosesWorkloads = runsSlowly(spec) || chooseHostedWorkloads(fields).length > 1;
  const testedFields = {
    ...(matrixFaults !== null && {
      faults: listPossibleFaults(spec, matrixFaults).filter(
        (name) => matrixFaults.includes(name) || matrixFaults.includes('all'),
      ),
    }),
    ...(!choosesWorkloads && { workload: spec.workload }),
    ...fields,
  };
  const item: HuntItem = {
    id: 'hunt',
    kind: 'hunt',
    system: spec.system,
    world,
    ...(mayUseBothWorlds && { mayUseBothWorlds }),
    check: hashOf(['hunt', world, testedFields]),
    title: 'hunting in the time that remains',
    seed: draws(day, 'nightly.hunt')(),
    bugs,
    hunted: testedFields,
    timeMs: time,
    share,
    finds,
    asked: config.hunt.faults && spec.faults,
    estimateMs: 0,
    limitMs: Number.MAX_SAFE_INTEGER,
  };
  return [item];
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
