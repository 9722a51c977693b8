/** The picture under a headline shows each fault that the sentences name, on wide and narrow screens. */

import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { Anomaly } from '../../../../checker/verdict.ts';
import { renderProofPictures } from '../../../../reports/trial/first-screen/proof.ts';
import { createSentenceContext } from '../../../../reports/trial/sentence/context.ts';
import { summarizeVerdict } from '../../../../reports/trial/sentence/short-verdict.ts';
import { buildHeadline, describeTrialVerdict } from '../../../../reports/trial/sentence/verdict.ts';
import type { TrialData } from '../../../../reports/trial/trial-data.ts';
import { seriesLength } from '../../../series-length.ts';
import { fault, MS } from '../../cluster-model.ts';
import { withVerdict } from '../../fixtures.ts';
import { buildSequentialTrial } from '../../small-trial.ts';

const staleRead = () =>
  buildSequentialTrial({ model: 'register' }, ['write', 1], ['write', 2], ['read', null, 1], ['read', null, 2]);

async function ofSystem(shape: Anomaly['shape'], facts: Anomaly['facts']): Promise<TrialData> {
  const data = await staleRead();
  const anomalies = data.verdict.anomalies.map((one) => ({ ...one, shape, facts, core: [], culprit: null }));
  return withVerdict(data, { ...data.verdict, anomalies });
}

const TRIALS = {
  'a stale read': staleRead,
  'no possible order': () => buildSequentialTrial({ model: 'set' }, ['add', 1], ['read', null, [1, 1]]),
  'a loss': () => buildSequentialTrial({ model: 'set' }, ['add', 1], ['add', 2], ['read', null, []]),
  'a cycle': () =>
    buildSequentialTrial({ model: 'rw-register' }, ['txn', [['w', 'x', 1]]], ['txn', [['r', 'x', null]]]),
  'a crash': () => ofSystem('crash', { reason: 'n1 ended' }),
  'an outage': () => ofSystem('no-progress', { sinceNs: 4000 * MS, withinNs: 3000 * MS }),
  'no recovery': () => ofSystem('no-progress', { healedAt: 9000 * MS, waitedNs: 5000 * MS }),
};

/** Each fault has a node of its own, by which it is recognised. */
const drawnFaults = fc
  .array(fc.tuple(fc.constantFrom('kill', 'pause', 'power'), fc.nat(80), fc.nat(20), fc.nat(4)), { maxLength: 9 })
  .map((all) =>
    all.map(([kind, from, length, effect], index) =>
      fault(index, kind, [`victim${index}`], 100 * from, 100 * (from + length) + 50, '', null, effect > 0),
    ),
  );

const pictureOf = (data: TrialData): string =>
  renderProofPictures(createSentenceContext(data, data.verdict.anomalies[0] as Anomaly)).markup;

test.each(Object.entries(TRIALS))('the picture of %s shows the faults that its sentences name', async (_, make) => {
  const trial = await make();
  let named = 0;
  await fc.assert(
    fc.property(drawnFaults, (faults) => {
      const data = { ...trial, faults };
      const { lead: fact, details: more } = buildHeadline(data);
      const forms = pictureOf(data).split('narrow-only').slice(-2);
      for (const victim of [summarizeVerdict(data).sentence, fact, ...more, describeTrialVerdict(data)]
        .join()
        .match(/victim\d/g) ?? []) {
        for (const form of forms) expect(form).toContain(victim);
        named++;
      }
    }),
    { numRuns: seriesLength({ suite: 20, nightly: 60 }) },
  );
  expect(named).toBeGreaterThan(20);
});

test('a picture prefers the faults near the wrong answer, and counts the others', async () => {
  const faults = [0, 1, 2, 3, 4].map((at) =>
    fault(at, 'kill', [`victim${at}`], 5100 + 350 * at, 5200 + 350 * at, '', null),
  );
  for (const form of pictureOf({ ...(await staleRead()), faults }).split('narrow-only')) {
    expect(form.match(/victim\d/g)?.sort()).toEqual(['victim2', 'victim3', 'victim4']);
    expect(form).toContain('Not drawn: 2 other faults');
  }
});

test('a node that has not yet reported a role is shown as running', async () => {
  for (const form of pictureOf(await TRIALS['a crash']()).split('narrow-only')) expect(form).toContain('>running<');
});
