/** The scenarios that only the built-in cluster and `defineNode` nodes have. Their bodies are in ../hosted/. */

import { filtersMessages } from '../../../nemesis/lookup.ts';
import { namedSystem } from '../../../trial/spec/definitions.ts';
import { drawMessageTypes } from '../hosted/message-types.ts';
import { drawHostedSpec } from '../hosted/spec.ts';
import { drawRetries } from '../hosted/stale-messages.ts';
import { drawLagging, drawLateSnapshots, drawMembershipChanges, drawSnapshotInstalls } from '../hosted/targeted.ts';
import type { Hunt } from '../hunt.ts';
import type { Scenario } from './scenario.ts';
import { allowsChase } from './scenario.ts';

/** For a scenario that relies on the built-in cluster's sessions and short timeouts. */
export const suitsBuiltIn = (hunt: Hunt): boolean =>
  allowsChase(hunt) && namedSystem(hunt.target).selfTest !== undefined;

export const retries: Scenario = {
  name: 'retries',
  happens: 'clients of the built-in cluster lose answers, have too few sessions, and crash',
  finds: 'requests that are applied twice',
  suits: suitsBuiltIn,
  draw: (turn) => drawHostedSpec(turn, drawRetries),
};

export const changes: Scenario = {
  name: 'changes',
  happens: 'the leader is attacked at each step of a change of members',
  finds: 'wrong quorums',
  suits: allowsChase,
  draw: (turn) => drawHostedSpec(turn, drawMembershipChanges),
};

export const lateSnapshots: Scenario = {
  name: 'late-snapshots',
  happens: 'whole snapshots arrive late and twice',
  finds: 'snapshots that take a node back',
  suits: allowsChase,
  draw: (turn) => drawHostedSpec(turn, drawLateSnapshots),
};

export const installs: Scenario = {
  name: 'installs',
  happens: 'snapshots replace longer or conflicting logs, and nodes crash while they install them',
  finds: 'installs that are not safe in a crash',
  suits: allowsChase,
  draw: (turn) => drawHostedSpec(turn, drawSnapshotInstalls),
};

export const lagging: Scenario = {
  name: 'lagging',
  happens: 'snapshots are frequent, and entries and acknowledgements are reordered',
  finds: 'bugs in catching up',
  suits: allowsChase,
  draw: (turn) => drawHostedSpec(turn, drawLagging),
};

export const messageTypes: Scenario = {
  name: 'message-types',
  happens: 'one type of message is lost or held back at each partition, kill, transfer or change of members',
  finds: 'bugs that need one message to be late',
  suits: ({ plan }) => plan.faults.some(filtersMessages),
  draw(turn) {
    const { faults } = turn.hunt.plan;
    return drawHostedSpec(turn, (seed) => drawMessageTypes(seed, faults.find(filtersMessages) as string, faults));
  },
};
