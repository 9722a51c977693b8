import { expect, it } from 'vitest';
import { parseFault } from '../../../../history/fault-record.ts';
import type { Json } from '../../../../history/operation.ts';
import { describeTrialVerdict } from '../../../../reports/trial/sentence/verdict.ts';
import { buildSequentialTrial } from '../../small-trial.ts';

const ANSWERED = { node: 'n1', call: 'send', when: 'after', peer: 'clients', unwritten: [], unsynced: ['wal/0.wal'] };

/** The second write is lost. The node is killed `afterNs` after that write's answer has arrived. */
async function sentence(crashPoint: Json, afterNs: number): Promise<string> {
  const data = await buildSequentialTrial({ model: 'cas-register' }, ['write', 1], ['write', 2], ['read', null, 1]);
  const operations = data.operations.map((one) => ({ ...one, node: 'n1', process: one.index + 2 }));
  const struckAt = operations[1]!.completedAt! + afterNs;
  const times = { startedAt: struckAt, endedAt: struckAt + 1e8 };
  const kill = { index: 0, kind: 'kill', targets: ['n1'], ...times, effect: null, bit: true };
  return describeTrialVerdict({
    ...data,
    operations,
    faults: [parseFault({ ...kill, asked: { struckAt, crashPoint } })],
  });
}

it('names the client whose answer was on its way, and no file that is not known to hold the value', async () => {
  expect(await sentence(ANSWERED, -1e5)).toContain('n1 was killed just after it answered client 3.');
});

it('names no client if the history has no such answer', async () => {
  expect(await sentence({ ...ANSWERED, unwritten: ['db'] }, 1e6)).toContain(
    'n1 was killed just after it sent data to a client.',
  );
});

it('names the file of a sync', async () => {
  const point = { node: 'n1', call: 'sync', when: 'before', file: 'log', unsynced: ['log'] };
  expect(await sentence(point, 1e6)).toContain('n1 was killed just before it synced `log`.');
});

it('tells of an answer on its way even if the point was missed', async () => {
  expect(await sentence(null, -1e5)).toContain("n1 was killed while client 3's answer was on its way.");
});

it('says nothing of a point that was missed, or that came after the anomaly', async () => {
  expect(await sentence(null, -1e5)).not.toContain('it answered');
  expect(await sentence(ANSWERED, 5e9)).not.toContain('just after');
});
