import { describe, expect, it } from 'vitest';
import type { TrialSummary } from '../../../series/summary.ts';
import type { Tally } from '../../../series/tally.ts';
import { scratchDirectory } from '../../history/scratch.ts';
import { addFile, own } from '../../own-definitions.ts';
import { seriesLength } from '../../series-length.ts';
import { sharedRunner } from '../shared-runner.ts';
import { writeSolo } from '../solo-node.ts';

const { huntHosted } = sharedRunner(seriesLength({ suite: 1, nightly: 2 }));
const correct = { bugs: [], timeMs: 1000 };
const seedsMax = seriesLength({ suite: 6, nightly: 24 });
const limits = { seedsMax, keepGoing: true };

describe('hunting', () => {
  it('finds the same violations in the same seeds each time, and tries exactly the seeds it was given', async () => {
    const hunt = { ...correct, bugs: ['ack-at-append'] };
    const first = await huntHosted(hunt, limits);
    const second = await huntHosted(hunt, limits);
    expect(first).toMatchObject({ trials: seedsMax, outcome: 'violation' });
    const told = ({ finds }: Tally) =>
      [...finds.keys()]
        .map(({ seed, traceHash, oracle }) => ({ seed, traceHash, oracle }))
        .sort((a, b) => a.seed - b.seed);
    expect(first.finds.size).toBeGreaterThan(1);
    expect(told(second)).toEqual(told(first));
    // A hunt that stops at the first violation finds the lowest failing seed.
    expect(told(await huntHosted(hunt, { seedsMax }))).toEqual(told(first).slice(0, 1));
  });

  it('that tried nothing is vacuous, never green', async () => {
    expect((await huntHosted(correct, { seedsMax: 0 })).outcome).toBe('vacuous');
  });

  it('ends when it is told to, and does not pass', async () => {
    const abort = new AbortController();
    const onTrial = ({ outcome }: TrialSummary): void => void (outcome === 'pass' && abort.abort());
    expect(await huntHosted(correct, { seedsMax: null, signal: abort.signal, onTrial })).toMatchObject({
      outcome: 'unknown',
      exitCode: 130,
    });
  });

  it.each([
    [['partition', 'kill'], 'vacuous', ['partition']],
    [undefined, 'vacuous', ['partition']],
    [['kill'], 'pass', []],
  ])('nodes that never talk, with the faults %j, is %s', async (faults, outcome, untested) => {
    const system = writeSolo(scratchDirectory());
    await addFile('system', system);
    const tally = await huntHosted(
      { target: { system, ...own, ...(faults && { faults }) }, bugs: [], timeMs: 3000 },
      { seedsMax },
    );
    expect(tally.outcomes.pass).toBeGreaterThan(0);
    expect(tally).toMatchObject({ outcome, untested });
  });
});
