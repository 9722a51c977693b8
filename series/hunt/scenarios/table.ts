/**
 * The table of scenarios, and the rotation in which consecutive seeds take them. A rotation has each scenario that
 * suits the hunt as often as its share, evenly spread. Those near the top of the table come early in it.
 */

import type { WorldKind } from '../../../trial/spec/world-kind.ts';
import type { Hunt } from '../hunt.ts';
import { NOTHING_LEARNED } from '../search/learned.ts';
import { aged } from './aged.ts';
import { chased } from './chased.ts';
import { cleanStops } from './clean-stops.ts';
import { crashes } from './crashes.ts';
import { firstStart } from './first-start.ts';
import { fullSpeed } from './full-speed.ts';
import { changes, installs, lagging, lateSnapshots, messageTypes, retries } from './hosted.ts';
import { largeValues } from './large-values.ts';
import { leaderCutOff } from './leader-cut-off.ts';
import { lengths } from './lengths.ts';
import { longLog } from './long-log.ts';
import { lossyDatagrams } from './lossy-datagrams.ts';
import { manyKeys } from './many-keys.ts';
import { mixed } from './mixed.ts';
import { outage } from './outage.ts';
import { pairs } from './pairs.ts';
import { powerCut } from './power-cut.ts';
import { race } from './race.ts';
import { restartOfAllNodes } from './restart-of-all-nodes.ts';
import { rounds } from './rounds.ts';
import type { Scenario, ScenarioTurn } from './scenario.ts';
import { hasPeers } from './scenario.ts';
import { timers } from './timers.ts';

type Shares = readonly [
  node: number,
  cluster: number,
  processes: number,
  raft: number,
  programs: number,
  hosted: number,
];

/** It gets seeds only with `--scenario`. A long hunt also gives `aged` a share of the time (../search/servers.ts). */
const BY_NAME = 0.5;

/**
 * The columns: a simulated single server, a simulated cluster of servers, anything on processes, Maelstrom nodes that
 * are a Raft, other Maelstrom nodes, and hosted nodes.
 */
// biome-ignore format: a table
const TABLE: readonly (readonly [Scenario, Shares])[] = [
  [fullSpeed,         [ 0,  0, 1,  0, 0, 0]],
  [leaderCutOff,      [ 0,  0, 1,  3, 6, 0]],
  [restartOfAllNodes, [ 0,  0, 1,  0, 0, 0]],
  [powerCut,          [ 0,  0, 2,  0, 0, 0]],
  [rounds,            [ 0, 12, 6,  0, 0, 0]],
  [chased,            [ 0,  0, 0, 18, 3, 6]],
  [crashes,           [12,  2, 2,  0, 0, 1]],
  [mixed,             [ 2,  2, 1,  1, 3, 3]],
  [race,              [ 1,  2, 3,  0, 0, 0]],
  [cleanStops,        [ 1,  1, 1,  0, 0, 0]],
  [lengths,           [ 1,  1, 2,  0, 0, 0]],
  [lossyDatagrams,    [ 1,  1, 0,  0, 0, 0]],
  [largeValues,       [ 2,  1, 0,  0, 0, 0]],
  [timers,            [ 2,  1, 0,  0, 0, 0]],
  [outage,            [ 1,  0, 1,  0, 0, 2]],
  [longLog,           [ 0,  1, 1,  0, 0, 0]],
  [manyKeys,          [ 1,  1, 2,  0, 0, 0]],
  [aged,              [BY_NAME, BY_NAME, 0, 0, 0, 0]],
  [firstStart,        [BY_NAME, 0, 0, 0, 0, 0]],
  [pairs,             [ 0,  0, 0,  2, 4, 0]],
  [lagging,           [ 0,  0, 0,  0, 0, 3]],
  [installs,          [ 0,  0, 0,  0, 0, 2]],
  [changes,           [ 0,  0, 0,  0, 0, 2]],
  [messageTypes,      [ 0,  0, 0,  0, 0, 2]],
  [lateSnapshots,     [ 0,  0, 0,  0, 0, 2]],
  [retries,           [ 0,  0, 0,  0, 0, 1]],
];

/** These begin a rotation, for a hunt of only a few seeds. Those of hosted nodes give the plainest failures. */
const OPENINGS: { readonly [kind in WorldKind]?: readonly Scenario[] } = {
  processes: [leaderCutOff, restartOfAllNodes, powerCut, fullSpeed, cleanStops],
  hosted: [outage, lagging],
};

const COLUMNS = { servers: [0, 1], processes: [2], programs: [3, 4], hosted: [5] } as const;

function columnOf(hunt: Hunt): number {
  const [first, second = first] = COLUMNS[hunt.kind];
  return (hunt.kind === 'servers' ? hasPeers(hunt) : hunt.plan.electionMs === undefined) ? second : first;
}

export const SCENARIOS: readonly Scenario[] = TABLE.map(([scenario]) => scenario);

/** The scenarios that this kind of world has. */
export const listScenariosOf = (kind: WorldKind): Scenario[] =>
  TABLE.filter(([, shares]) => COLUMNS[kind].some((column) => shares[column] > 0)).map(([scenario]) => scenario);

export const findScenario = (wanted: string | undefined): Scenario | undefined =>
  SCENARIOS.find(({ name, aliases = [] }) => [name, ...aliases].some((one) => one === wanted));

const listSuitableRows = (hunt: Hunt) =>
  TABLE.map(([scenario, shares]) => ({ scenario, share: shares[columnOf(hunt)] ?? 0 })).filter(
    ({ scenario, share }) => share > 0 && scenario.suits?.(hunt) !== false,
  );

/** The scenarios that suit the system, its size and the hunt's faults. */
export const listSuitableScenarios = (hunt: Hunt): Scenario[] => listSuitableRows(hunt).map(({ scenario }) => scenario);

interface Slot {
  readonly scenario: Scenario;
  readonly share: number;
  /** From 0 to the share. */
  readonly occurrence: number;
  readonly workloadNumber: number | null;
}

const rotations = new WeakMap<Hunt, readonly Slot[]>();

/**
 * A scenario with several slots gives two in three to the first workload, whose history shows the most. All other slots
 * take the workloads in order, so that a hunt soon has each.
 */
function buildRotation(hunt: Hunt): Slot[] {
  const rows = listSuitableRows(hunt).filter(({ share }) => share !== BY_NAME);
  const opening = OPENINGS[hunt.kind] ?? [];
  const placeOf = (scenario: Scenario, occurrence: number, rank: number, share: number): number =>
    occurrence === 0 && opening.includes(scenario)
      ? opening.indexOf(scenario) - opening.length
      : (occurrence + (rank + 1) / (rows.length + 1)) / share;
  let dealt = 0;
  return rows
    .flatMap((row, rank) =>
      Array.from({ length: row.share }, (_, occurrence) => ({
        ...row,
        occurrence,
        place: placeOf(row.scenario, occurrence, rank, row.share),
      })),
    )
    .sort((a, b) => a.place - b.place)
    .map((slot) => ({ ...slot, workloadNumber: slot.share === 1 || variesWorkload(slot.occurrence) ? dealt++ : null }));
}

const variesWorkload = (occurrence: number): boolean => occurrence % 3 === 1;

const rotationOf = (hunt: Hunt): readonly Slot[] => rotations.getOrInsertComputed(hunt, buildRotation);

/** After so many seeds, the rotation begins again. */
export const rotationLengthOf = (hunt: Hunt): number => rotationOf(hunt).length;

/** The seed's place in the rotation. Seed 1 has the first. */
export const slotOfSeed = (seed: number, hunt: Hunt): number =>
  (seed + rotationLengthOf(hunt) - 1) % rotationLengthOf(hunt);

/** With `--scenario`, a seed that has that scenario anyway stays as it is. */
export function chooseTurn(seed: number, hunt: Hunt, learned = NOTHING_LEARNED): ScenarioTurn {
  const rotation = rotationOf(hunt);
  const { scenario, share, occurrence, workloadNumber } = rotation[slotOfSeed(seed, hunt)] as Slot;
  const named = findScenario(hunt.scenario) ?? scenario;
  if (named !== scenario) {
    const number = Math.max(0, seed - 1);
    const dealt = variesWorkload(number) ? 1 + Math.floor(number / 3) : null;
    return { hunt, seed, learned, scenario: named, number, workloadNumber: dealt };
  }
  const lap = Math.floor(Math.max(0, seed - 1) / rotation.length);
  // Each lap shifts the workloads by one, so every slot gets each of them in time.
  const shifted = workloadNumber === null ? null : workloadNumber + lap + 1;
  return { hunt, seed, learned, scenario, number: lap * share + occurrence, workloadNumber: shifted };
}
