/**
 * Turns a seed into a trial on processes. A hunt there has tens of trials, not thousands, so consecutive seeds take the kinds of scenario in
 * turn instead of drawing them.
 */

import type { Fault } from '../../../nemesis/fault.ts';
import { chance, draws, pick, shuffled } from '../../../seed/draw.ts';
import type { TrialSystem } from '../../../systems/running-system.ts';
import { systemOf, workloadOf } from '../../../trial/spec/definitions.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import { nodesOf, parseSpec } from '../../../trial/spec/spec.ts';
import { faultsOf } from '../../../trial/spec/system-faults.ts';
import { isBuiltIn } from '../../../workload/registry.ts';
import type { Hunted } from '../scenario-spec.ts';
import type { ProcessPlan } from './plan.ts';
import { faultSequence, type Rhythm, unevenDelays } from './schedule.ts';

/**
 * race: many clients on a hot key, over uneven links. flicker: many brief faults, for what goes wrong as one begins or ends. failover:
 * the leader is taken away again and again. mixed: any faults. outage: faults that outlast long timeouts and leases.
 */
type Kind = 'race' | 'flicker' | 'failover' | 'mixed' | 'outage';

// biome-ignore format: one turn of the cycle
const KINDS: readonly Kind[] = ['outage', 'failover', 'race', 'flicker', 'mixed', 'race', 'flicker', 'failover', 'mixed', 'race', 'flicker', 'mixed'];
const SHORT_MS = 5000;
const GUESSED_FAILOVER_MS = 1000;

export function processSpec(
  seed: number,
  hunted: Hunted,
  plan: ProcessPlan,
  bugs: readonly string[] = [],
): CompleteSpec {
  const draw = draws(seed, 'hunt.scenario');
  const { workloads, sizes, startMs, recoveryMs } = plan;
  const canDelay = plan.faults.includes('slow');
  const inTurn = KINDS[seed % KINDS.length] as Kind;
  // Whoever names the faults expects them in every trial.
  const kind = inTurn === 'race' && !canDelay && hunted.faults !== undefined ? 'mixed' : inTurn;
  const workload = pick(draw(0), chance(draw(1), 300_000) ? workloads.slice(0, 1) : workloads);
  const nodes = pick(draw(2), chance(draw(3), 500_000) ? sizes.slice(0, 1) : sizes);
  const given = { ...hunted, seed, world: 'processes', workload, nodes, bugs, startMs, recoveryMs };
  const known = faultsOf(systemOf(parseSpec({ ...given, faults: [] })), 'processes');
  const kinds = faultKinds(
    seed,
    kind,
    plan.faults.flatMap((name) => known.get(name) ?? []),
  );
  const usual = parseSpec({ ...given, faults: kinds.map(({ name }) => name), schedule: [] });

  const { lastsMs, ...rhythm } = rhythmOf(kinds.length === 0 ? 'race' : kind, systemOf(usual), seed);
  const timeMs = plan.timeMs ?? lastsMs;
  const stage = { seed, nodes: nodesOf({ ...usual, nodes, schedule: null }), timeMs };
  const isUneven = canDelay && nodes > 1 && (kinds.length === 0 || chance(draw(4), 600_000));
  const delayMaxMs = isUneven ? pick(draw(5), [20, 60, 60, 120, 250]) : 0;
  const periods = kinds.length === 0 ? 5 : rhythm.holdMs === undefined ? 2 : 1;
  const delays = isUneven ? unevenDelays(stage, periods, delayMaxMs) : [];
  return parseSpec({
    ...given,
    ...loadOf(seed, kind, usual),
    spares: usual.spares,
    timeMs,
    // A short timeout frees the clients of a lost node. A long one lets them see its late answers.
    operationTimeoutMs: Math.max(8 * delayMaxMs, pick(draw(6), [400, 1000, 1000, 3000])),
    faults: undefined,
    schedule: [...delays, ...faultSequence(stage, kinds, rhythm)].sort((a, b) => a.at - b.at),
  });
}

/** A few kinds at a time, so that each occurs often and none hides another (swarm testing). */
function faultKinds(seed: number, kind: Kind, possible: readonly Fault[]): Fault[] {
  if (kind === 'race') return [];
  const draw = draws(seed, 'hunt.kinds');
  const all = shuffled(draw, 0, possible);
  const removing = all.filter(({ atLeader }) => atLeader !== undefined);
  if (kind === 'mixed' || removing.length === 0) return all.slice(0, pick(draw(1), [2, 3, 4]));
  // Only a partition leaves the old leader serving its clients, and only a restart shows what a node forgets.
  const favourite = removing.filter(({ name }) => name === (kind === 'flicker' ? 'kill' : 'partition'));
  const ordered = chance(draw(2), 500_000) ? new Set([...favourite, ...removing]) : removing;
  const chosen = [...ordered].slice(0, pick(draw(3), [1, 2]));
  const others = all.filter((fault) => !removing.includes(fault) && fault.name !== 'slow');
  return kind === 'flicker' && chance(draw(4), 600_000) ? [...chosen, ...others.slice(0, 1)] : chosen;
}

function rhythmOf(kind: Kind, { failoverMs, hasStatus }: TrialSystem, seed: number): Rhythm & { lastsMs: number } {
  const overMs = failoverMs || GUESSED_FAILOVER_MS;
  switch (kind) {
    case 'race':
    case 'flicker':
      return { lastsMs: SHORT_MS, lengthMs: [20, 400], calmMs: [200, 700], atLeaderPpm: 300_000 };
    case 'mixed':
      return {
        lastsMs: SHORT_MS + overMs,
        lengthMs: [200, 500 + 2 * overMs],
        calmMs: [200, 800],
        atLeaderPpm: 300_000,
      };
    case 'failover': {
      const lastsMs = SHORT_MS + 3 * overMs;
      const isHeld = hasStatus && failoverMs !== 0 && chance(draws(seed, 'hunt.hold')(), 600_000);
      const lengthMs = [Math.ceil(0.8 * overMs), 3 * overMs] as const;
      return {
        lastsMs,
        lengthMs,
        calmMs: [300, 1000],
        atLeaderPpm: 800_000,
        ...(isHeld && { holdMs: lastsMs - 1500 }),
      };
    }
    case 'outage': {
      const longestMs = Math.max(3 * overMs, failoverMs === undefined ? 16_000 : 8000);
      const lengthMs = [Math.ceil(longestMs / 3), longestMs] as const;
      return { lastsMs: longestMs + 3000, lengthMs, calmMs: [500, 1500], atLeaderPpm: 700_000 };
    }
  }
}

/** A hot key makes operations race. Many keys, or short-lived ones, keep a lost write from being overwritten before it is read. */
function loadOf(seed: number, kind: Kind, spec: CompleteSpec) {
  const { workload, nodes } = spec;
  const draw = draws(seed, 'hunt.load');
  const own = workloadOf(spec);
  const isRace = kind === 'race';
  const drawnKeys = pick(draw(0), isRace ? [1, 1, 1, 2] : [1, 2, 4, 16, 32]);
  const keys = own.keys === undefined ? drawnKeys : isBuiltIn(workload) ? pick(draw(0), [3, own.keys]) : own.keys;
  // Checking is quick for registers. For other types it can take exponential time in the number of clients on a key.
  const isRegister = own.model === 'cas-register';
  const clients = Math.min(pick(draw(1), isRace ? [12, 24, 24] : [6, 12, 18]), isRegister ? 24 : 6 * keys);
  return {
    keys,
    readers: kind === 'failover' || kind === 'outage',
    clients: Math.max(nodes, clients),
    operationsPerKey: own.operationsPerKey ?? pick(draw(2), isRegister ? [30, 150, 500] : [30, 100]),
    ratePerSecond: pick(draw(3), isRace ? [400, 800, 1500] : kind === 'outage' ? [100] : [150, 300, 500]),
    readPercent: pick(draw(4), isRace ? [undefined, 75, 85, 90] : [undefined, undefined, 20, 70, 85]),
  };
}
