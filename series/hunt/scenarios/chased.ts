import { MS } from '../../../history/time-units.ts';
import { drawForeignChase } from '../../../nemesis/faults/chase/foreign.ts';
import { FIGURE_8_SCENARIOS } from '../../../nemesis/faults/chase/hops.ts';
import { findBuiltInFault, strikesRepeatedly } from '../../../nemesis/lookup.ts';
import { planFault } from '../../../nemesis/scheduling/params.ts';
import { nodesOf } from '../../../trial/spec/spec.ts';
import type { FaultGenerator } from '../draw/generator.ts';
import { PROGRAM_LOAD } from '../draw/pace.ts';
import type { ProgramOutline } from '../draw/programs.ts';
import { anyProgramFaults, drawProgramSpec } from '../draw/programs.ts';
import { drawHostedSpec } from '../hosted/spec.ts';
import { drawChased } from '../hosted/targeted.ts';
import type { Scenario } from './scenario.ts';
import { allowsChase, takeVariant } from './scenario.ts';

/** Adds the chase fault to a generator's schedule. `attacks` replaces the usual sequences of attacks. */
const withChase =
  (generator: FaultGenerator, attacks?: typeof FIGURE_8_SCENARIOS): FaultGenerator =>
  (context) => {
    const { seed, hunt, failover, buildSpec } = context;
    const { faults } = hunt.plan;
    const drawn = generator(context);
    const name = faults.find(strikesRepeatedly) ?? findBuiltInFault(strikesRepeatedly).name;
    const params = drawForeignChase(seed, faults, nodesOf(buildSpec(drawn)), failover.failoverMs, attacks);
    return { ...drawn, schedule: [planFault(name, 0, drawn.timeMs * MS, params), ...drawn.schedule] };
  };

const BUSY: ProgramOutline = { load: PROGRAM_LOAD, faults: withChase(anyProgramFaults([0, 0, 0, 1])) };

/**
 * Impatient writers give each attacked leader more uncommitted entries than one message carries. With many keys, no
 * later write hides an entry that a node applied wrongly.
 */
const BACKLOG: ProgramOutline = {
  ...BUSY,
  load: { ...PROGRAM_LOAD, clients: [16], keys: [32], readPercents: [20], rates: [30], timeoutsMs: [300] },
};

/**
 * Many Rafts append no entry when they are elected. Such a leader has an old entry on a majority without one of its own
 * only until a client reaches it.
 */
const IDLE: ProgramOutline = {
  load: { ...PROGRAM_LOAD, keys: [1], rates: [2] },
  faults: withChase(anyProgramFaults([0]), FIGURE_8_SCENARIOS),
  window: [0, 0.55],
  hasReliableNetwork: true,
  lengthFactor: 2,
};

export const chased: Scenario = {
  name: 'chased',
  aliases: ['backlog', 'idle-chased'],
  happens: 'each new leader is attacked at a critical moment, such as just after its election or a commit',
  finds: 'bugs that need several elections',
  suits: allowsChase,
  draw(turn) {
    const { kind, plan } = turn.hunt;
    if (kind === 'hosted') return drawHostedSpec(turn, drawChased);
    // Among three nodes, a leader with one companion is a majority.
    const idle = { ...IDLE, sizes: [Math.max(...plan.sizes)] };
    const ofRaft = [BACKLOG, BUSY, BUSY, BUSY, idle, BUSY, BUSY, BUSY];
    return drawProgramSpec(turn, plan.electionMs === undefined ? BUSY : takeVariant(turn, ofRaft));
  },
};
