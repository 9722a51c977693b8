/**
 * Draws one round. A node is taken away, and falls behind while the others serve. It returns, and is crashed while it
 * catches up. Then the quorum changes, so that whatever this node has stored decides what clients see.
 *
 * Every step is drawn, and is left out if the hunt does not allow its fault. Chances are in percent.
 */

import { MS } from '../../../history/time-units.ts';
import type { Fault } from '../../../nemesis/fault.ts';
import type { RoundContext, RoundSeries } from './context.ts';
import type { Departure } from './faults.ts';
import { askAwayNode, askOthers, type OperatorRequest } from './operator.ts';
import { DOWNTIME_MS, type Hits, RoundSteps } from './steps.ts';
import type { OpenFault, RoundTimeline } from './timeline.ts';

export interface RoundPlan {
  readonly departure: Departure;
  /** A further fault that happens during the outage. */
  readonly extra?: Fault | undefined;
  /** What an operator asks for during the outage. */
  readonly request?: OperatorRequest | undefined;
  /** The request goes to the leader that has just been cut off. */
  readonly asksAwayNode?: boolean;
  /** The others take this many writes meanwhile, so that the node needs a snapshot. */
  readonly writes?: number | undefined;
  /** Its disk error is of the kind that reaches any store. */
  readonly mustTakeEffect?: boolean;
  readonly repeats?: RoundSeries['repeats'];
  /** The round shows the crash sites at which the later ones aim. */
  readonly findsSites?: boolean;
}

interface Round extends RoundContext, RoundPlan {
  readonly steps: RoundSteps;
  readonly timeline: RoundTimeline;
  readonly chances: (typeof CHANCES)[Departure];
}

/** The faults that keep the node away, in the order in which they heal. */
type Outage = readonly (OpenFault | undefined)[];

/**
 * A node that has crashed can go wrong only by what it has stored. One that was held up also acts on what it still
 * believes, above all if it led. A crash would erase that, so it mostly returns undisturbed.
 */
// biome-ignore format: a table
const CHANCES = {
  crash: { leader: 40, brief: 5, restartAtOnce: 10, compaction: 70, narrowsQuorum: 55, crashInCatchUp: 95, maintenance: 10 },
  'crash in maintenance': { leader: 30, brief: 0, restartAtOnce: 0, compaction: 30, narrowsQuorum: 10, crashInCatchUp: 15, maintenance: 95 },
  isolation: { leader: 55, brief: 10, restartAtOnce: 20, compaction: 60, narrowsQuorum: 60, crashInCatchUp: 85, maintenance: 10 },
  freeze: { leader: 95, brief: 5, restartAtOnce: 5, compaction: 15, narrowsQuorum: 5, crashInCatchUp: 5, maintenance: 0 },
  stall: { leader: 85, brief: 5, restartAtOnce: 10, compaction: 15, narrowsQuorum: 20, crashInCatchUp: 40, maintenance: 0 },
  delay: { leader: 80, brief: 0, restartAtOnce: 20, compaction: 15, narrowsQuorum: 10, crashInCatchUp: 30, maintenance: 0 },
  diskError: { leader: 40, brief: 0, restartAtOnce: 0, compaction: 15, narrowsQuorum: 50, crashInCatchUp: 0, maintenance: 0 },
} satisfies Record<Departure, unknown>;

/** A failover, a restart and a reconnection that each run to their end. */
const FINDING_SITES = {
  leader: 100,
  brief: 0,
  restartAtOnce: 100,
  compaction: 100,
  narrowsQuorum: 0,
  crashInCatchUp: 0,
  maintenance: 0,
};

/** What a crash has left behind matters only if the quorum then needs that node. */
const NARROWS_FOR_CRASH = 90;
const FEW_REPEATS = [0, 0, 0, 0, 2, 4];
/** Even a slow store takes a write in this time. */
const MS_PER_WRITE_MAX = 25;

export function addRound(timeline: RoundTimeline, context: RoundContext, plan: RoundPlan): void {
  const steps = new RoundSteps(context, timeline);
  const { request, findsSites } = plan;
  const asksAwayNode = request !== undefined && context.faults.isolation.length > 0 && plan.asksAwayNode;
  const departure = asksAwayNode ? 'isolation' : plan.departure;
  const chances = { ...CHANCES[departure], ...(findsSites && FINDING_SITES), ...(asksAwayNode && { leader: 100 }) };
  const round = { ...context, ...plan, departure, steps, timeline, chances };
  const outage = takeNodeAway(round);
  const earlyChange = asksAwayNode ? askAwayNode(steps, timeline, request) : undefined;
  letNodeFallBehind(round);
  const change = request === undefined || asksAwayNode ? earlyChange : askOthers(steps, timeline, request);
  const extra = steps.beginExtra(plan.extra, !['crash', 'crash in maintenance', 'freeze'].includes(departure));
  if (extra !== undefined) timeline.sleep(context.failoverMs);
  bringNodeBack(round, outage);
  if (departure === 'diskError') restartAfterErrors(round);
  if (steps.chance(chances.maintenance)) compactAndRestart(round);
  // The members can be restored only by a cluster that works, and whose leader is known.
  if (change !== undefined) steps.serve();
  timeline.heal(change, extra);
}

function takeNodeAway(round: Round): Outage {
  const { steps, timeline, departure, chances, failoverMs, hasSites, findsSites } = round;
  const hits = steps.chance(chances.leader) ? 'leader' : 'follower';
  switch (departure) {
    case 'crash':
      return [steps.crashInService(hits, 'one')];
    case 'crash in maintenance': {
      const compaction = steps.compact(hits, 'one');
      steps.rushBefore(compaction);
      const crash = steps.crash('same', 'one', { choose: 'rare', during: 'maintenance', limitNs: 1000 * MS }, true);
      timeline.heal(compaction);
      return [crash];
    }
    case 'isolation': {
      // Closed connections tell a leader that it is alone, and leave a follower no backlog to catch up from.
      const drops = findsSites || steps.chance(hits === 'leader' ? 60 : 25);
      const partition = steps.partition(hits, 'one', drops ? 'drop' : 'cut');
      steps.rushBefore(partition);
      if (partition !== undefined && drops && steps.chance(findsSites ? 80 : 20)) partition.round.onlyReads = true;
      return [partition];
    }
    case 'freeze': {
      // Some latency leaves replies in flight at the pause. The partition then decides in which order they arrive.
      const latencyMs = steps.drawLogUniform(16, 60);
      const latency = steps.delay(hits, 'in', latencyMs);
      if (latency !== undefined && !hasSites) timeline.sleep(5 * latencyMs);
      const partition = steps.partition(latency ? 'same' : hits, 'one', 'drop');
      const pause = steps.pause((latency ?? partition) ? 'same' : hits, 'one');
      steps.rushBefore(partition ?? pause, 2 * latencyMs);
      timeline.heal(latency);
      return [pause, partition];
    }
    case 'stall': {
      const stall = steps.stallDisk(hits);
      steps.rushBefore(stall);
      return [stall];
    }
    case 'diskError': {
      const errors = steps.failDisk(hits, round.mustTakeEffect);
      steps.rushBefore(errors);
      return [errors];
    }
    case 'delay':
      return [
        steps.delay(hits, steps.pick(['in', 'out', 'both']), steps.drawLogUniform(failoverMs / 2, 3 * failoverMs)),
      ];
  }
}

function letNodeFallBehind(round: Round): void {
  const { steps, timeline, departure, chances, failoverMs, writes } = round;
  if (writes !== undefined) timeline.awaitService(3 * failoverMs + writes * MS_PER_WRITE_MAX, writes);
  else {
    // A node that restarts forgets its timers, and so what it has promised a leader.
    if (steps.chance(chances.restartAtOnce)) {
      timeline.sleep(steps.drawLogUniform(1, failoverMs / 20));
      steps.restart(steps.crash('other', 'one'));
    }
    // Now and then, the node comes back just as another takes over, while its clients still wait.
    if (steps.chance(chances.brief)) {
      timeline.sleep(steps.drawLogUniform(0.7 * failoverMs, 1.3 * failoverMs));
      return;
    }
    steps.serve();
  }
  // The others may serve at once, long before the node's timeouts have noticed anything.
  if (departure === 'delay' || departure === 'stall') timeline.sleep(failoverMs);
  // Its own clients must give up their old calls, and ask it about what the others have written.
  if (departure === 'freeze' || (departure === 'isolation' && steps.chance(40))) timeline.sleep(round.clientTimeoutMs);
  if (steps.chance(round.hasLeases ? 70 : 6)) timeline.sleep(round.longOutageMs);
  // A node that is down or cut off then needs a snapshot. One that is only held up has its backlog to catch up from.
  if (writes !== undefined || steps.chance(chances.compaction))
    timeline.heal(steps.compact('same', steps.hasPeers ? 'others' : 'one'));
  if (departure !== 'freeze' && departure !== 'diskError' && !round.findsSites && steps.chance(20)) {
    // Either side may forget what has happened since the node left.
    const isOwn = departure === 'isolation' && steps.chance(30);
    const isOfAllPeers = steps.hasPeers && steps.chance(60);
    const crash = isOwn
      ? steps.crash('same', 'one')
      : isOfAllPeers
        ? steps.crashInService('same', 'others')
        : steps.crashInService('leader', 'one');
    steps.restart(crash);
    if (crash !== undefined && steps.chance(40)) steps.serve();
  }
}

function bringNodeBack(round: Round, outage: Outage): void {
  const { steps, timeline, chances, failoverMs } = round;
  const crashes = round.writes !== undefined || steps.chance(chances.crashInCatchUp);
  const lastOutage = crashes ? crashWhileOthersServe(round, outage) : outage;
  // Without this minority, the quorum needs the returning node.
  const second = steps.chance(crashes ? NARROWS_FOR_CRASH : chances.narrowsQuorum)
    ? takeMinorityAway(round, steps.pick(['leader', 'leader', 'follower']))
    : undefined;
  if (second !== undefined) timeline.sleep(steps.pick([50, failoverMs / 2, failoverMs]));
  timeline.heal(...lastOutage);
  const crash = crashes ? crashInCatchUp(round) : undefined;
  const changesQuorum = steps.chance(second === undefined ? 10 : 95);
  if (changesQuorum && crash === undefined) {
    if (steps.chance(60)) steps.serve();
    else timeline.sleep(steps.drawLogUniform(5, failoverMs));
  }
  // The nodes from which it was catching up go, and those that have not seen its return come back.
  const third = changesQuorum ? takeMinorityAway(round, 'leader') : undefined;
  if (crash !== undefined) timeline.sleep(DOWNTIME_MS);
  timeline.heal(...(steps.chance(50) ? [crash, second] : [second, crash]));
  if (third !== undefined) steps.serve();
  timeline.heal(third);
}

/**
 * Lets the node return and crash several times, or not at all. That costs no elections, because it falls behind again
 * during each restart. Returns what keeps it away afterwards.
 */
function crashWhileOthersServe(round: Round, outage: Outage): Outage {
  const { steps, timeline, faults, writes, repeats = FEW_REPEATS } = round;
  // Each crash at a new site makes it a known one, so several of them go through the install of a snapshot.
  const count = writes === undefined ? steps.pick(repeats) : 5;
  if (count === 0 || faults.crash.length === 0) return outage;
  let away = outage;
  for (let crash = 0; crash < count; crash++) {
    timeline.heal(...away);
    away = [crashInCatchUp(round)];
    timeline.sleep(DOWNTIME_MS);
  }
  steps.serve();
  return away;
}

function crashInCatchUp({ steps, timeline, failoverMs, hasSites, writes }: Round): OpenFault | undefined {
  if (!hasSites) timeline.sleep(steps.drawLogUniform(2, failoverMs));
  const point =
    writes === undefined
      ? ({ choose: 'rare' } as const)
      : ({ choose: 'new', when: 'after', count: steps.pick([1, 2, 3, 5]) } as const);
  return steps.crash('same', 'one', { ...point, during: 'catch-up', limitNs: (2 * failoverMs + 1000) * MS });
}

function takeMinorityAway({ steps, faults }: Round, hits: Hits): OpenFault | undefined {
  if (!steps.hasPeers) return undefined;
  if (faults.isolation.length > 0) return steps.partition(hits, 'minority', steps.pick(['cut', 'cut', 'drop']));
  return steps.crash(hits, 'minority') ?? steps.pause(hits, 'minority');
}

/** The node has run on after its errors, and taken more writes. Only a restart shows whether its files have them. */
function restartAfterErrors(round: Round): void {
  const { steps, timeline } = round;
  steps.recover();
  const crash = steps.crash('same', steps.pick(['one', 'one', 'all']));
  const leader = crash && steps.chance(50) ? takeMinorityAway(round, 'leader') : undefined;
  steps.restart(crash);
  steps.serve();
  timeline.heal(leader);
}

/** Maintenance builds on the files that a crash has left, and only a restart shows what it has made of them. */
function compactAndRestart(round: Round): void {
  const { steps, timeline, faults } = round;
  if (faults.compact.length === 0) return;
  steps.serve();
  timeline.heal(steps.compact('same', 'one'));
  steps.restart(steps.crashInService('same', 'one'));
  steps.serve();
}
