import { compactsLogs, crashesAbruptly, crashesOnly } from '../../../nemesis/lookup.ts';
import { CRASH_LOAD, crashSeries } from '../crashes/series.ts';
import { BASE_TRIAL_MS, paceOf } from '../draw/pace.ts';
import { listShapedWorkloads } from '../draw/shapes.ts';
import { drawSpec } from '../draw/spec.ts';
import { drawHostedSpec } from '../hosted/spec.ts';
import { drawRestarts } from '../hosted/stale-messages.ts';
import { sequence } from '../sequences/generator.ts';
import { removingKinds } from '../sequences/kinds.ts';
import { aimAtFault, CRASH_AT_SITE } from './aims.ts';
import { suitsBuiltIn } from './hosted.ts';
import type { Scenario } from './scenario.ts';
import { allows, hasFaults, hasPeers, takeVariant } from './scenario.ts';

/** A power cut can tear only a record that crosses a sector, and a failed sync lose only a page that is full. */
const LONG_KEYS = { keyPrefixBytes: 253, valueBytes: [100, 1000] };
const LONG_VALUES = { valueBytes: [700, 1500, 9000] };

/** No feature is in every trial, so a bug that one of them meets at once does not hide all others. */
// biome-ignore format: a table
const VARIANTS = [
  { shapes: LONG_KEYS,   compacts: true,  failsSyncs: true },
  { shapes: LONG_VALUES, compacts: false, failsSyncs: true },
  { shapes: undefined,   compacts: true,  failsSyncs: false },
  { shapes: LONG_VALUES, compacts: true,  failsSyncs: false },
];

/** Under this name, every trial has compactions. */
const COMPACTIONS = 'compactions';

const flicker = sequence({
  kinds: removingKinds({ counts: [1, 2], preferred: [crashesOnly, 500_000], extraPpm: 600_000 }),
  timing: () => ({ trialMs: BASE_TRIAL_MS, lengthMs: [20, 400], gapMs: [200, 700], atLeaderPpm: 300_000 }),
  delaysPpm: 600_000,
});

export const crashes: Scenario = {
  name: 'crashes',
  aliases: [COMPACTIONS, 'flicker', 'restarts'],
  happens:
    'simulated servers get up to 15 torn power cuts before syncs and kills at any crash site, some during a compaction, a recovery or failing syncs; other nodes get many brief faults',
  finds: 'early acknowledgements, missing barriers, and bugs in snapshots and recovery',
  aims: [CRASH_AT_SITE, { ...aimAtFault('have a log compacted', compactsLogs), onlyAs: COMPACTIONS }],
  triesSites: 'service',
  suits(hunt) {
    if (hunt.kind === 'hosted') return suitsBuiltIn(hunt);
    return hunt.kind === 'servers' ? allows(hunt, crashesAbruptly) : hasFaults(hunt);
  },
  draw(turn) {
    const { hunt } = turn;
    if (hunt.kind === 'hosted') return drawHostedSpec(turn, drawRestarts);
    if (hunt.kind === 'processes') return drawSpec(turn, { load: paceOf(hunt).load, faults: flicker });
    const variants = VARIANTS.filter(({ compacts }) => compacts || hunt.scenario !== COMPACTIONS);
    const { shapes, compacts, failsSyncs } = takeVariant(turn, variants);
    // The rounds of a cluster have errors of the disk.
    const series = hasPeers(hunt) ? { crashes: 6, compacts } : { crashes: 15, compacts, failsSyncs };
    const shaped = listShapedWorkloads('lengths', hunt);
    return drawSpec(turn, {
      load: CRASH_LOAD,
      faults: crashSeries({ ...series, choose: 'frequent', waitMs: 1000 }),
      finish: ({ workload }) => (shapes && shaped.includes(workload) ? { shapes } : {}),
    });
  },
};
