/** The steps of shrinking, with the effort that each form of trial gets. The best value for a run comes first. */

import { proposeDistinctiveValues } from './distinctive-values.ts';
import { proposeEarlierCrashes } from './earlier-crash.ts';
import { proposeEarlierEnds } from './earlier-end.ts';
import { proposeFewerFaults, proposeLikeliestFault } from './fewer-faults.ts';
import { proposeFewerKinds } from './fewer-kinds.ts';
import { proposeEndOfProof, proposeFewerOperations, proposeHalves } from './fewer-operations.ts';
import { proposeFewerRounds } from './fewer-rounds.ts';
import { proposeFirstScripts } from './first-script.ts';
import {
  proposeEarlierKills,
  proposeNoFaults,
  proposeNoFinalFaults,
  proposeNoLaterFaults,
  proposePlainerKinds,
  proposeWithoutEach,
  SINGLED_OUT_MAX,
} from './kinds-of-fault.ts';
import {
  proposeCrashesWithoutLoss,
  proposeFaultsOnOneNode,
  proposeNamedMessageTypes,
  proposeNoCrashPoints,
  proposeNoStalls,
  proposeShorterFaults,
  proposeSimplerHops,
} from './milder-faults.ts';
import {
  proposeDefaultSettings,
  proposeFewerBackgroundFaults,
  proposeFewerBackgroundGroups,
  proposeFewerClients,
  proposeFewerKeys,
  proposeFewerNodes,
  proposeNoBackgroundFaults,
  proposePlainFinalReads,
} from './settings.ts';
import { proposeShorterWaits } from './shorter-waits.ts';
import { proposePlainData, proposeSimplerShapes } from './simpler-shapes.ts';
import type { ShrinkStep, StepEffort } from './step.ts';
import { proposeWithoutOneFault, proposeWithoutOutages } from './unneeded-faults.ts';

const step = (name: string, propose: ShrinkStep['propose'], efforts: ShrinkStep['efforts']): ShrinkStep => ({
  name,
  propose,
  efforts,
});

const ONCE = {};
/** Removing a fault is worth a larger loss of the failure rate than any other change. */
const OFTEN = { failures: 3, keeps: 0.45 };
const NEARLY_AS_OFTEN = { failures: 5, keeps: 0.85 };
/** A length or a number of keys usually causes its failure every time. */
const TWICE = { failures: 2, keeps: 0.85 };
const MILDER = { load: { limit: 3 }, script: { limit: 3 } };

const simulated = (effort: StepEffort): ShrinkStep['efforts'] => ({ quick: effort, load: effort, script: effort });

/** In the simulator, shrinking begins with an experiment (../blame/). These steps make its trial cheap to rerun. */
export const REDUCING_STEPS: readonly ShrinkStep[] = [
  step('no faults', proposeNoFaults, simulated(ONCE)),
  step('named message types', proposeNamedMessageTypes, { quick: ONCE }),
  step('fewer rounds', proposeFewerRounds, { load: { limit: 4 } }),
  step('a script', proposeFirstScripts, { load: { limit: 4 } }),
  step('no later faults', proposeNoLaterFaults, { load: { limit: 2 } }),
  step('a script', proposeFirstScripts, { load: ONCE }),
  step('an earlier end', proposeEarlierEnds, { quick: { limit: 2 }, load: { limit: 2 } }),
  step('no final faults', proposeNoFinalFaults, simulated(ONCE)),
  step('no background faults', proposeNoBackgroundFaults, { quick: { limit: 1 } }),
  step('fewer faults', proposeFewerFaults, { quick: { limit: 12 }, script: { limit: 8 } }),
  step('a plainer kind of fault', proposePlainerKinds, simulated(ONCE)),
  step('an earlier kill', proposeEarlierKills, { script: { limit: SINGLED_OUT_MAX } }),
  step('no crash point', proposeNoCrashPoints, { script: { limit: SINGLED_OUT_MAX } }),
];

/** The experiment blames the faults that none of these steps can take away, in any of the variations. */
export const listBlameSteps = (variations: StepEffort): ShrinkStep[] => [
  step('fewer background faults', proposeFewerBackgroundGroups, simulated(variations)),
  step('one fault less', proposeWithoutEach, simulated(variations)),
  step('a plainer kind of fault', proposePlainerKinds, simulated(variations)),
  step('no crash point', proposeNoCrashPoints, simulated({ ...variations, limit: SINGLED_OUT_MAX })),
];

export const SHRINK_STEPS: readonly ShrinkStep[] = [
  // On processes, the budget may end after a few steps.
  step('fewer kinds of fault', proposeFewerKinds, { flaky: OFTEN }),
  step('fewer faults', proposeFewerFaults, { flaky: OFTEN }),
  step('named message types', proposeNamedMessageTypes, { quick: ONCE }),
  step('fewer rounds', proposeFewerRounds, { load: ONCE }),
  step('plain data', proposePlainData, { quick: ONCE, load: { seeds: 1 }, script: { shifts: 1 }, flaky: TWICE }),
  step('simpler data', proposeSimplerShapes, { quick: ONCE, load: ONCE, script: ONCE, flaky: TWICE }),
  step('a script', proposeFirstScripts, { load: { shifts: 2 } }),
  step('an earlier crash', proposeEarlierCrashes, { load: { limit: 12 }, script: ONCE }),
  step('an earlier end', proposeEarlierEnds, { quick: ONCE, load: ONCE, flaky: NEARLY_AS_OFTEN }),
  step('no background faults', proposeNoBackgroundFaults, { quick: ONCE }),
  step('fewer outages', proposeWithoutOutages, { script: { resumes: true } }),
  step('one fault less', proposeWithoutOneFault, { script: { resumes: true } }),
  step('fewer faults', proposeFewerFaults, {
    quick: ONCE,
    load: { limit: 5, seeds: 5 },
    script: { limit: 12 },
  }),
  // A failure that needs a torn write depends on each byte before it, so its script fails only with some seeds.
  step('a script, with other seeds', proposeFirstScripts, { load: { limit: 1, seeds: 10 } }),
  step('fewer attacks on the leader', proposeSimplerHops, { quick: ONCE }),
  step('the end of the proof', proposeEndOfProof, { script: { shifts: 5 } }),
  step('fewer operations', proposeFewerOperations, {
    quick: ONCE,
    load: { limit: 8, seeds: 1 },
    script: { limit: 40 },
  }),
  step('shorter waits', proposeShorterWaits, { script: { limit: 6 } }),
  // A store whose disk is no longer watched has other timing, so the very same trial may pass by chance.
  step('a kill for a power cut', proposeCrashesWithoutLoss, {
    load: { limit: 3, seeds: 2 },
    script: { limit: 3, shifts: 2 },
  }),
  step('no crash point', proposeNoCrashPoints, MILDER),
  step('no stalled syncs', proposeNoStalls, MILDER),
  step('faults on one node', proposeFaultsOnOneNode, MILDER),
  step('plain final reads', proposePlainFinalReads, { quick: ONCE, load: ONCE, script: ONCE, flaky: NEARLY_AS_OFTEN }),
  step('fewer nodes', proposeFewerNodes, { quick: ONCE }),
  step('fewer clients', proposeFewerClients, { quick: ONCE, flaky: NEARLY_AS_OFTEN }),
  step('fewer keys', proposeFewerKeys, { quick: ONCE }),
  step('fewer background faults', proposeFewerBackgroundFaults, { quick: ONCE }),
  step('default settings', proposeDefaultSettings, { quick: ONCE }),
  step('shorter faults', proposeShorterFaults, { quick: ONCE, flaky: NEARLY_AS_OFTEN }),
  step('fewer operations, with other seeds', proposeHalves, { quick: { seeds: 16 } }),
  step('distinctive values', proposeDistinctiveValues, { script: { shifts: 1 } }),
  step('one fault less, with other seeds', proposeWithoutOneFault, { script: { resumes: true, seeds: 2 } }),
  // A fault may only decide who wins a later election. Another seed can do the same, but perhaps only one in five.
  step('one fault, with other seeds', proposeLikeliestFault, { script: { seeds: 16 } }),
  step('fewer faults, with other seeds', proposeFewerFaults, { quick: { seeds: 5 }, script: { limit: 8, seeds: 4 } }),
];
