import { describe, expect, it } from 'vitest';
import { RaftMonitor } from '../../../../systems/maelstrom/raft/monitor.ts';
import type { SystemObserver } from '../../../../systems/running-system.ts';
import { seriesLength } from '../../../series-length.ts';
import { drawDialect, NUMBERINGS } from './dialects.ts';
import { type Mistake, Model } from './model.ts';

type Numbering = keyof typeof NUMBERINGS;

function accusations(seed: number, numbering: Numbering, mistake?: Mistake): string[] {
  const reports: string[] = [];
  const observer: Partial<SystemObserver> = { clue: ({ summary }) => void reports.push(`seed ${seed}: ${summary}`) };
  const model = new Model(seed, mistake);
  const place = { nodes: model.servers.map(({ id }) => id), clock: { now: () => 0, after: () => () => {} } };
  const raft = new RaftMonitor({ node: '' }, observer as SystemObserver, place, () => {});
  const bodyOf = drawDialect(seed, numbering, mistake === undefined && seed % 2 === 0);
  for (const [sentAt, [event, packet]] of model.run().entries()) {
    const from = packet.from.id;
    const dest = packet.to.id;
    const body = bodyOf(packet);
    if (event === 'sent') raft.onSend({ from, message: { src: from, dest, body }, line: '', sentAt });
    else if (raft.isRecognised) raft.onReceive(from, dest, body);
  }
  return reports;
}

const SEEDS = Array.from({ length: 60 }, (_, at) => at);

describe.each(Object.keys(NUMBERINGS) as Numbering[])('with indexes %s', (numbering) => {
  it('no correct variant of Raft is accused', () => {
    const first = SEEDS.length * Object.keys(NUMBERINGS).indexOf(numbering);
    expect(
      SEEDS.slice(0, seriesLength({ suite: 12, nightly: SEEDS.length })).flatMap((seed) =>
        accusations(first + seed, numbering),
      ),
    ).toEqual([]);
  });
});

describe.each<Numbering>(['from 1', 'from 0', 'after an uncommitted placeholder'])('with indexes %s', (numbering) => {
  it.each<[Mistake, string]>([
    ['older term', 'of an older term'],
    ['term of the last entry', 'of an older term'],
    ['no majority', 'before a majority'],
    ['outdated leader', 'replaced entry'],
  ])('the mistake "%s" is named', (mistake, words) => {
    expect(SEEDS.some((seed) => accusations(seed, numbering, mistake).join().includes(words))).toBe(true);
  });
});
