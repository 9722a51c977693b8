import { expect, it } from 'vitest';
import { buildHuntJson } from '../../../cli/hunt/output.ts';
import { createHostedHunt } from '../../../series/hunt/planning/hosted.ts';
import { buildSummary, tallySeeds } from '../../series/summaries.ts';

it("a hunt's JSON calls a calibration `probe`, and a confirmation `rerun`", () => {
  const find = buildSummary('violation', { purpose: 'calibration' });
  const tally = tallySeeds([find, buildSummary('pass', { purpose: 'confirmation' }), buildSummary('pass')]);
  const result = {
    tally,
    effort: tally.effort,
    finds: [find],
    brokenOrUnknown: [],
    groups: [],
    kept: [],
    unrecorded: [],
    next: null,
  };
  const flags = { store: '.ordeal', seed: 1, typedArgs: [], shrink: false };
  expect(buildHuntJson({ ...result, main: createHostedHunt({}, [], 5000) }, flags)).toMatchObject({
    purposes: { probe: 1, rerun: 1, seed: 1 },
    finds: [{ purpose: 'probe' }],
  });
});
