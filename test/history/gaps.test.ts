import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { combineGaps, createGap, expecting, findGaps, listMissing, textsOf } from '../../history/gaps/gap.ts';

const NAMES = ['kill', 'pause', 'power', 'constructor'];

it('a series lacks exactly what none of its trials did', () =>
  fc.assert(
    fc.property(fc.array(fc.subarray(NAMES), { minLength: 1 }), (doneByTrial) => {
      const ofTrials = doneByTrial.map((faults) => findGaps([expecting('faults', NAMES)], { faults }));
      const neverDone = NAMES.filter((name) => !doneByTrial.flat().includes(name));
      expect(listMissing(ofTrials.reduce(combineGaps), 'faults')).toEqual(neverDone);
    }),
  ));

it('each kind has one gap, which keeps the reasons, and is subtracted only from itself', () => {
  const planned = [
    expecting('methods', ['delete', 'cas', 'read']),
    expecting('faults', ['kill']),
    expecting('methods', [['delete', 'deletes are off']]),
  ];
  expect(textsOf(findGaps(planned, { methods: ['read'], faults: ['kill', 'cas'] }))).toEqual([
    'untested methods: delete (deletes are off), cas',
  ]);
});

it('a trial that did not plan a crash site does not close its gap', () => {
  const [site, load] = [expecting('sites', ['sync log']), createGap('light-load', 1, 10)];
  expect(combineGaps([], [site, load])).toEqual([site]);
  expect(combineGaps([site, load], [createGap('light-load', 2, 20)])).toEqual([site, load]);
});
