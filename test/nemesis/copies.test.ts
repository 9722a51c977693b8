/** A new fault is one file and one entry in the registry. So a renamed copy must be treated as its original. */

import { afterEach, describe, expect, it } from 'vitest';
import type { Fault } from '../../nemesis/fault.ts';
import { TRAITS_BY_NAME } from '../../nemesis/lookup.ts';
import { BUILT_IN_FAULTS } from '../../nemesis/registry.ts';
import type { FaultTraits } from '../../nemesis/traits.ts';
import { renderReport } from '../../reports/trial/report.ts';
import { isLikely, listFaultPairs } from '../../series/hunt/pairs/catalogue.ts';
import { SYSTEMS } from '../../systems/registry.ts';
import { explainExcludedFaults, listPossibleFaults } from '../../trial/spec/possible-faults.ts';
import { parseSpec } from '../../trial/spec/spec.ts';
import { faultsOf, whyOptIn } from '../../trial/spec/system-faults.ts';
import { simulateSpec, withOldAnswer } from '../reports/simulated.ts';

const SCRIPTS_AND_CHECKING_TIME = /<script.*?<\/script>|<dd>[^<]* steps?<\/dd>/gs;

const registry = BUILT_IN_FAULTS as Map<string, Fault>;
const traits = TRAITS_BY_NAME as Map<string, FaultTraits>;
const originals = [...registry.values()];
const base = { seed: 1, world: 'simulator', nodes: 3, spares: 1, keys: 1, timeMs: 2000, ratePerSecond: 30 } as const;
const simulatable = listPossibleFaults(parseSpec(base), [...registry.keys()]);

it('finds the traits of every built-in fault by its name', () => {
  expect([...traits]).toEqual(originals.map((fault) => [fault.name, fault.traits]));
});

describe.each(originals)('a copy of $name', (original) => {
  // The width of a name decides the layout of pictures, so the copy has the same letters.
  const [initial, ...letters] = original.name;
  const copy = { ...original, name: initial + letters.reverse().join('') };
  const register = () => {
    registry.set(copy.name, copy);
    traits.set(copy.name, copy.traits);
  };
  const renameBack = (text: string) => text.toLowerCase().replaceAll(copy.name, original.name);
  afterEach(() => {
    registry.delete(copy.name);
    traits.delete(copy.name);
  });

  it('changes nothing unless it is named', () => {
    const describeAll = () => {
      const spec = parseSpec({ ...base, faults: ['all'] });
      return { spec, target: listPossibleFaults(spec), leftOut: explainExcludedFaults(spec) };
    };
    const before = describeAll();
    register();
    expect(describeAll()).toEqual(before);
  });

  it('has the same variants', () => {
    register();
    const listVariants = ({ name }: Fault) =>
      [...SYSTEMS.values()].flatMap((system) =>
        [...faultsOf(system, 'processes').values()]
          .filter((fault) => (fault.kind ?? fault.name) === name)
          .map((fault) => [renameBack(fault.name), fault.needs, whyOptIn(fault, system)]),
      );
    expect(listVariants(copy)).toEqual(listVariants(original));
  });

  it('is in the same pairs', () => {
    register();
    const listPairs = (fault: Fault) =>
      listFaultPairs(originals.with(originals.indexOf(original), fault), 3).map((pair) =>
        renameBack([pair.first.name, pair.second.name, pair.when, pair.target, isLikely(pair)].join()),
      );
    expect(listPairs(copy)).toEqual(listPairs(original));
  });

  if (simulatable.includes(original.name))
    it('gets the same gaps, sentences and pictures', async () => {
      register();
      // Seeded draws depend on the name, so both get the original's schedule.
      const [planned] = parseSpec({ ...base, faults: [original.name] }).schedule;
      const renderPages = async ({ name }: Fault) => {
        const data = await simulateSpec(parseSpec({ ...base, schedule: [{ ...planned, kind: name }] }));
        const failed = await withOldAnswer(data);
        expect({ kind: data.faults[0]?.kind, outcome: failed.verdict.outcome }).toEqual({
          kind: name,
          outcome: 'violation',
        });
        return [data, failed].flatMap((trial) =>
          renameBack(renderReport(trial).replace(SCRIPTS_AND_CHECKING_TIME, '')).split('><'),
        );
      };
      expect(await renderPages(copy)).toEqual(await renderPages(original));
    });
});

it('each fault that stops nodes has the words for it', () => {
  expect(originals.filter(({ traits }) => (traits.processes === null) !== (traits.words === null))).toEqual([]);
});
