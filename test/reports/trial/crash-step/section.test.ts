import { describe, expect, it } from 'vitest';
import { diagnose, diagnoseAnomaly } from '../../../../diagnosis/diagnose.ts';
import { selectFaults } from '../../../../diagnosis/faults/anomaly-faults.ts';
import { diagnoseEvents } from '../../../../diagnosis/io/diagnose-events.ts';
import type { IoEvent } from '../../../../history/io-events.ts';
import type { NodeEvent } from '../../../../history/trial-records.ts';
import { describeAnomalyCrashPoint } from '../../../../reports/trial/faults/crash-points.ts';
import { renderEventDiagram } from '../../../../reports/trial/messages/io/section.ts';
import { createReportContext } from '../../../../reports/trial/sentence/context.ts';
import { fault } from '../../records.ts';
import { buildSequentialTrial } from '../../small-trial.ts';
import { readCrashSection } from './read-section.ts';

const MS = 1e6;
const VALUE = 7310014;

const call = (ms: number, kind: string, file: string, fields = {}): object => ({ at: ms * MS, kind, file, ...fields });
const write = (ms: number, file: string, fields = {}): object =>
  call(ms, 'write', file, { offset: 0, length: 3, bytes: 'abc', ...fields });
const kill = (ms: number, isPowerCut = false): object => ({ at: ms * MS, kind: 'kill', isPowerCut });

/**
 * A value is written at 5 s, read at 6 s and gone at 7 s. The node starts again 10 ms after each kill. Null stands for
 * an event that the record has left out.
 */
async function buildTrial(drafts: readonly (object | null)[], { isOld = false } = {}) {
  const data = await buildSequentialTrial(
    { model: 'register' },
    ['write', VALUE],
    ['read', null, VALUE],
    ['read', null],
  );
  const events = (drafts as (IoEvent | null)[]).flatMap((draft, i) =>
    draft
      ? { ...('file' in draft && { end: { at: draft.at, after: i + 1 } }), ...draft, node: 'n1', number: i + 1 }
      : [],
  );
  const note = (kind: NodeEvent['kind'], at: number) => ({ ...data.nodeEvents[0]!, kind, at, detail: { asked: true } });
  const start = (at: number) => [note('started', at), note('serving', at + 10 * MS)];
  const restarts = events.flatMap(({ kind, at }) =>
    kind === 'kill' ? [note('exited', at), ...start(at + 10 * MS)] : [],
  );
  const io = { events, total: drafts.length, fileCallCount: isOld ? undefined : 0 };
  return { ...data, io, nodeEvents: [...start(0), ...restarts] };
}

async function render(...args: Parameters<typeof buildTrial>): Promise<string[]> {
  const context = createReportContext(await buildTrial(...args));
  return readCrashSection(renderEventDiagram(context)?.markup ?? '');
}

const unsyncedOf = (lines: string[]): string[] => lines.slice(lines.indexOf('Unsynced') + 1, lines.indexOf('Recovery'));

it.each([
  { needs: undefined, named: /^At 6.300 s.*`a`. At 6.500 s.*`b`.$/, shownAt: 6300 * MS },
  { needs: [{ kind: 'kill', index: 4000 }], named: /^At 4.000 s[^`]*`old`.$/, shownAt: 4000 * MS },
  { needs: [], named: /^$/, shownAt: undefined },
])('the needs $needs decide which crashes are named, and whose calls are shown', async ({ needs, named, shownAt }) => {
  const killAt = (ms: number, point: object) =>
    fault('kill', ms / 1000, (ms + 10) / 1000, {
      index: ms,
      asked: { struckAt: ms * MS, crashPoint: { node: 'n1', ...point } },
    });
  const points = [
    [4000, 'sync', 'old'],
    [6300, 'remove', 'a'],
    [6500, 'sync', 'b'],
  ] as const;
  const trial = await buildTrial(points.flatMap(([ms, kind, file]) => [call(ms, kind, file), kill(ms)]));
  const data = {
    ...trial,
    verdict: { ...trial.verdict, ...(needs && { blame: { needs, runs: 1 } }) },
    faults: points.map(([ms, kind, file]) => killAt(ms, { call: kind, file })),
  };
  expect(describeAnomalyCrashPoint(data, diagnose(data).primary!).join(' ')).toMatch(named);
  expect(diagnoseEvents(data)?.step?.crash.at).toBe(shownAt);
});

describe('the files at a crash', () => {
  it('are those of a crash amid a step, after the value was last read', async () => {
    const pending = (ms: number): object => call(ms, 'rename', '<new>', { to: 'data', end: null });
    const lines = await render([
      pending(5500),
      kill(5500),
      write(6200, 'log'),
      kill(6300),
      pending(6500),
      kill(6500),
      kill(7500),
    ]);
    expect(lines.slice(0, 3)).toEqual([
      'n1 was killed at 6.500 s, and started again at 6.510 s.',
      'Before',
      'was about to rename &lt;new&gt; to data',
    ]);
    expect(lines.at(-1)).toBe('Other crashes that may matter: n1 at 6.300 s.');
  });

  it('are those of the crash that ranks first', async () => {
    const rename = call(6500, 'rename', 'new', { to: 'data', end: null });
    const data = await buildTrial([kill(5500), write(6200, 'log'), kill(6300), rename, kill(6500), kill(6700)]);
    const { faults } = diagnoseAnomaly(data, diagnose(data).primary!);
    expect(selectFaults(faults, 'possible-crash').map(({ startedAt }) => startedAt / MS)).toEqual([6500, 6300, 6700]);
    expect(diagnoseEvents(data)?.step?.crash.at).toBe(6500 * MS);
  });

  it('count data as synced under a new name, but not by a sync that failed, and a name only with its folder', async () => {
    const lines = await render([
      write(6200, 'd/new'),
      call(6201, 'rename', 'd/new', { to: 'd/data' }),
      call(6202, 'sync', 'd/data'),
      write(6203, 'log'),
      call(6204, 'sync', 'log', { end: { at: 6204 * MS, after: 5, error: 'EIO' } }),
      write(6205, 'old'),
      call(6206, 'remove', 'old'),
      call(6207, 'sync', '.'),
      kill(6300),
    ]);
    expect(unsyncedOf(lines)).toEqual([
      'the rename of d/new to d/data, with no sync of its folder: survived the kill',
      '3 bytes written to log: survived the kill',
    ]);
  });

  it('tell what this power cut undid from what survived it, or was undone only later', async () => {
    const lost = { at: 6300 * MS, ranges: [[1, 3]] };
    const calls = [write(6200, 'log', { lost }), call(6201, 'create', 'new'), call(6202, 'remove', 'old', { lost })];
    expect(unsyncedOf(await render([...calls, kill(6300, true)]))).toEqual([
      '3 bytes written to log: 2 bytes undone by the power cut',
      'the creation of new, with no sync of its folder: survived the power cut',
      'the removal of old, with no sync of its folder: undone by the power cut',
    ]);
    expect(unsyncedOf(await render([...calls, kill(6250), kill(6300, true)]))[0]).toMatch(/survived the kill$/);
  });

  it('call nothing unsynced whose sync the record may have left out', async () => {
    const lines = await render([write(6200, 'log'), null, kill(6300)]);
    expect(unsyncedOf(lines)).toEqual([expect.stringMatching(/^Nothing was seen/)]);
    expect(lines.at(-1)).toMatch(/leaves out some events/);
  });

  it('fold a recovery of hundreds of calls, and keep those on the files of the step', async () => {
    const tables = Array.from({ length: 300 }, (_, i) => call(6311, 'open', `table${i}`, { size: 1 }));
    const others = [...'stuvwxyz'].map((file) => call(6312, 'open', file, { size: 1 }));
    const missing = call(6313, 'open', 'data', { end: { at: 6313 * MS, after: 311, error: 'ENOENT' } });
    const lines = await render([call(6200, 'remove', 'data'), kill(6300), ...tables, ...others, missing]);
    expect(lines.slice(lines.indexOf('Recovery') + 1)).toEqual([
      'opened table0 (1 byte); likewise 299 other files',
      ...[...'stuv'].map((file) => `opened ${file} (1 byte)`),
      'could not open data: no such file',
      'Not shown: 4 more calls.',
    ]);
  });

  it('are not shown from a record that could not have renames', async () => {
    expect(await render([write(6200, 'log'), kill(6300)], { isOld: true })).toEqual([]);
  });
});
