/** The scenarios of the built-in cluster and of `defineNode` nodes, and the choice among them. */

import { filtersMessages, strikesRepeatedly } from '../../../nemesis/lookup.ts';
import { below, draws, pick } from '../../../runtime/draw.ts';
import type { ScenarioInfo } from '../scenarios/scenario.ts';
import { drawBroad } from './draw-scenario.ts';
import { drawMessageTypes } from './message-types.ts';
import type { HostedScenario } from './scenario.ts';
import { drawRestarts, drawRetries } from './stale-messages.ts';
import {
  drawChased,
  drawGentle,
  drawLagging,
  drawLateSnapshots,
  drawMembershipChanges,
  drawSnapshotInstalls,
} from './targeted.ts';

interface HostedEntry extends ScenarioInfo {
  readonly draw: (seed: number, faults: readonly string[]) => HostedScenario;
  /** Its share of twenty seeds. Those that find more planted bugs have more, and the rest add variety. */
  readonly slots: number;
  /** It relies on the built-in cluster's sessions and short timeouts, so a user's node gets this one. */
  readonly substitute?: string;
}

const BROAD: HostedEntry = {
  name: 'broad',
  happens: 'every setting varies over orders of magnitude',
  finds: 'what no other scenario aims at',
  draw: drawBroad,
  slots: 3,
};

/** It has as large a share of the seeds as its fault has among the allowed ones. */
const MESSAGE_TYPES: HostedEntry = {
  name: 'message-types',
  happens: 'one type of message is lost or held back at each partition, kill, transfer or change of members',
  finds: 'bugs that need one message to be late',
  draw: (seed, faults) => drawMessageTypes(seed, faults.find(filtersMessages) as string, faults),
  slots: 0,
};

export const HOSTED_SCENARIOS: readonly HostedEntry[] = [
  BROAD,
  {
    name: 'retries',
    happens: 'clients of the built-in cluster lose answers, have too few sessions, and crash',
    finds: 'requests that are applied twice',
    draw: drawRetries,
    slots: 1,
    substitute: 'broad',
  },
  {
    name: 'chased',
    happens: 'the leader is attacked at a critical moment, such as just after an election or a commit',
    finds: 'bugs that need several elections',
    draw: drawChased,
    slots: 6,
  },
  {
    name: 'restarts',
    happens:
      'nodes of the built-in cluster restart often, with torn writes, while copies of their messages arrive late',
    finds: 'what a restart forgets',
    draw: drawRestarts,
    slots: 1,
    substitute: 'chased',
  },
  {
    name: 'changes',
    happens: 'the leader is attacked at each step of a change of members',
    finds: 'wrong quorums',
    draw: drawMembershipChanges,
    slots: 2,
  },
  {
    name: 'late-snapshots',
    happens: 'whole snapshots arrive late and twice',
    finds: 'snapshots that take a node back',
    draw: drawLateSnapshots,
    slots: 1,
  },
  {
    name: 'installs',
    happens: 'snapshots replace longer or conflicting logs, and nodes crash while they install them',
    finds: 'installs that are not safe in a crash',
    draw: drawSnapshotInstalls,
    slots: 2,
  },
  {
    name: 'gentle',
    happens: 'a few nodes are away for a long time, and the rest are left alone',
    finds: 'needless elections and outages',
    draw: drawGentle,
    slots: 2,
  },
  {
    name: 'lagging',
    happens: 'snapshots are frequent, and entries and acknowledgements are reordered',
    finds: 'bugs in catching up',
    draw: drawLagging,
    slots: 2,
  },
  MESSAGE_TYPES,
];

const SLOTS = HOSTED_SCENARIOS.flatMap((entry) => new Array<HostedEntry>(entry.slots).fill(entry));

/** Most scenarios need the chase, which attacks each new leader in turn. */
export const listHostedScenarios = (allowed: readonly string[], isBuiltIn: boolean): HostedEntry[] =>
  HOSTED_SCENARIOS.filter(
    (entry) => entry === BROAD || allowed.some(entry === MESSAGE_TYPES ? filtersMessages : strikesRepeatedly),
  ).filter(({ substitute }) => isBuiltIn || substitute === undefined);

function chooseEntry(seed: number, allowed: readonly string[], isBuiltIn: boolean): HostedEntry {
  const filters = allowed.filter(filtersMessages);
  if (below(draws(seed, 'swarm.has message types')(), allowed.length) < filters.length) return MESSAGE_TYPES;
  if (!allowed.some(strikesRepeatedly)) return BROAD;
  const entry = pick(draws(seed, 'swarm.kind')(), SLOTS);
  return HOSTED_SCENARIOS.find(({ name }) => !isBuiltIn && name === entry.substitute) ?? entry;
}

/** `allowed` has the names of the faults to choose from, and `only` that of the scenario, if the user gave one. */
export function drawScenario(
  seed: number,
  allowed: readonly string[],
  isBuiltIn = true,
  only?: string,
): HostedScenario & Pick<ScenarioInfo, 'name'> {
  const entry = HOSTED_SCENARIOS.find(({ name }) => name === only) ?? chooseEntry(seed, allowed, isBuiltIn);
  const faults = entry === MESSAGE_TYPES ? allowed : allowed.filter((name) => !filtersMessages(name));
  return { ...entry.draw(seed, faults), name: entry.name };
}
