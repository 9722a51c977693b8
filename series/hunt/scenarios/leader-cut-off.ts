import { MS } from '../../../history/time-units.ts';
import type { FaultPredicate } from '../../../nemesis/lookup.ts';
import { blocksLinks, freezesNodes, isConfined } from '../../../nemesis/lookup.ts';
import { buildLeaderOutageParams, planFault } from '../../../nemesis/scheduling/params.ts';
import type { ScheduledFault } from '../../../nemesis/scheduling/schedule.ts';
import { workloadOf } from '../../../trial/spec/definitions.ts';
import { holdLimitMs } from '../../../trial/spec/timing.ts';
import { PROGRAM_LOAD } from '../draw/pace.ts';
import { drawProgramSpec, timeInElections } from '../draw/programs.ts';
import type { StandardCluster } from '../draw/standard.ts';
import { defineStandard, STEADY_LOAD } from '../draw/standard.ts';
import { sequence } from '../sequences/generator.ts';
import { removingKinds } from '../sequences/kinds.ts';
import type { Scenario } from './scenario.ts';
import { allows, hasPeers, takeVariant } from './scenario.ts';

/** After a failover, both sides of the partition get this long to serve. */
const SERVING_MS = 2000;
/** Keys must outlast the failover, so that the new leader is asked for what the old one acknowledged. */
const LONG_LIVED_KEYS = { keys: 24, operationsPerKey: 500 };

const onProcesses = defineStandard({
  buildFaults: buildLeaderPartition,
  load: {
    ...STEADY_LOAD,
    rates: [100],
    hasReaders: true,
    registerLoads: [LONG_LIVED_KEYS],
    transactionLoad: LONG_LIVED_KEYS,
  },
});

const strandsLeader: FaultPredicate = (fault) => blocksLinks(fault) || freezesNodes(fault);

export const leaderCutOff: Scenario = {
  name: 'leader-cut-off',
  aliases: ['stranded', 'long-stranded'],
  standardName: 'leader cut off',
  happens: 'the leader is isolated until well after a failover; a Maelstrom node then gets only reads',
  finds: 'lost writes and stale leaders',
  suits(hunt) {
    if (hunt.kind === 'processes') return onProcesses.suits(hunt);
    const { traits, agreesInMs } = workloadOf({ ...hunt.target, workload: hunt.plan.workloads[0] });
    return traits.isAdjustable && agreesInMs === undefined && hasPeers(hunt) && allows(hunt, strandsLeader);
  },
  draw(turn) {
    if (turn.hunt.kind === 'processes') return onProcesses.draw(turn);
    const clientSettings = { ...PROGRAM_LOAD.clientSettings, targetsOnlyRead: true };
    // Either two faults, or one long partition that leaves the leader of a large cluster a follower.
    const isLong = allows(turn.hunt, blocksLinks) && takeVariant(turn, [true, false]);
    return drawProgramSpec(turn, {
      load: { ...PROGRAM_LOAD, keys: [1], clientSettings },
      faults: sequence({
        kinds: removingKinds({ preferred: [isLong ? blocksLinks : strandsLeader, 1_000_000] }),
        timing: (failover) => ({
          ...timeInElections(isLong ? [7, 7.5] : [3.5, 4], [1.2, 1.4], true)(failover),
          ...(isLong && { leaderParams: { shape: 'leader-with-minority' } }),
        }),
      }),
      window: [isLong ? 0.26 : 0.14, 0.95],
      hasReliableNetwork: true,
    });
  },
};

export function buildLeaderPartition({ system, nodes, faults }: StandardCluster): ScheduledFault[] | null {
  const { roles, failoverMs, hasStatus } = system;
  // In a system with several roles, partition one that replicates data, preferably the one that clients talk to. The
  // fault's `aim` names that role.
  const replicated = roles?.filter((role) => role.keepsData && role.nodes.length > 1);
  const role = replicated?.find(({ takesClients }) => takesClients) ?? replicated?.at(-1);
  const order = roles === undefined ? nodes : (role?.nodes ?? []);
  const fault = faults
    .filter(blocksLinks)
    .find(({ name, kind }) => !isConfined(name) || name === `${kind}:${role?.name}`);
  if (fault === undefined || order.length < 2) return null;
  const params = { ...buildLeaderOutageParams(fault, order), ...(role && { aim: role.name }) };
  const limitNs = holdLimitMs(system) * MS;
  const withoutStatusNs = failoverMs === undefined ? limitNs : (2 * failoverMs + SERVING_MS) * MS;
  if (!hasStatus || failoverMs === 0) return [planFault(fault.name, 0, withoutStatusNs, params)];
  // Hold the partition until a new leader is reported. A fallback duration is still needed: a client program says only
  // at its start whether it implements `status`, and the status may cover only other roles.
  return [{ ...planFault(fault.name, 0, limitNs, params), until: 'failover', withoutStatusNs }];
}
