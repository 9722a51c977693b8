/**
 * Builds the items of a nightly run's plan from the configuration, for plan.ts: canaries (known bugs that a check must
 * catch) and trials for the cells of the test matrices. All seeds derive from `day`, the date as YYYYMMDD, so every
 * machine builds the same items.
 */

import { createHash } from 'node:crypto';
import { NIGHTLY_ITEMS_MAX } from '../../history/store/nightly-run.ts';
import { below, draws, shuffle } from '../../seed/draw.ts';
import { DEFAULT_SYSTEM } from '../../systems/registry.ts';
import { InputError } from '../../trial/input-error.ts';
import { type CanaryConfig, type Config, canarySchema, type Matrix } from '../../trial/project/config.ts';
import { listDefaultWorkloads } from '../../trial/project/default-trials.ts';
import { keepsName } from '../../trial/project/layers.ts';
import { printNotes } from '../../trial/project/notes.ts';
import { resolveEntry, specFieldsOf, type TestTarget, withoutUndefined } from '../../trial/project/project.ts';
import { selfTestOf } from '../../trial/spec/choices.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { parseSpec } from '../../trial/spec/spec.ts';
import { trialTraits } from '../../trial/spec/traits.ts';
import { chooseDefaultWorld } from '../hunt/processes/plan.ts';
import { runsSlowly } from '../slow-trials.ts';
import { estimateTrialMs, longestRealMs, type MatrixCell, parseConfiguredSpec, sortMatrices } from './matrix.ts';
import type { CanaryItem, TrialItem } from './plan-item.ts';

const SIMULATED_CANARY_ESTIMATE_MS = 5000;
const CANARY_TRIAL_MS = 8000;
/** How far a trial may exceed its estimate before it counts as hung. */
export const SLACK_MS = 120_000;
const CANARY_TRIES = { inVirtualTime: 200, servers: 40, plantedBug: 3, system: 10 } as const;
/** Keeps seeds short enough to type, like those of `ordeal run`. */
const SEED_LIMIT = 1_000_000_000;

export const hashOf = (value: unknown): string =>
  createHash('sha256').update(JSON.stringify(value)).digest('hex').slice(0, 12);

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
