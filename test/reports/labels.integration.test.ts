import { describe, expect, onTestFinished, test } from 'vitest';
import type { IoEvent } from '../../history/io-events.ts';
import type { TrialData } from '../../reports/trial/trial-data.ts';
import { lacks } from '../needs.ts';
import { invariant, lostWrite, passing, splitBrain, staleRead, withVerdict } from './fixtures.ts';
import { findLabelFaults, listLabels, RECORD_CANVAS_LABELS } from './labels.ts';
import { goTo, NEXT_FRAME, untilTrue, useReportPages } from './report-pages.ts';
import { buildSequentialTrial } from './small-trial.ts';

const NAMES = {
  short: ['n1', 'n2', 'n3', 'n4', 'n5'],
  pantry: ['primary', 'backup1', 'backup2', 'backup3', 'backup4'],
  sentinel: ['redis-master', 'redis-replica1', 'redis-replica2', 'sentinel1', 'sentinel2'],
  pods: ['x2k4p', 'mwm8w', 'q7w9d', 'b5n6m', 'z4c8v'].map((suffix) => `mongodb-member-7d9f8b6c5d-${suffix}`),
};

/** A simulated server's lost write, whose diagram has a client's lane and disks. */
async function withDisks(): Promise<TrialData> {
  const data = await buildSequentialTrial({ model: 'register' }, ['write', 7310014], ['read', null]);
  const payload = { offset: 0, length: 7, bytes: '7310014' };
  const drafts = [
    { kind: 'send', node: 'client', peer: 'n1', connection: 1 },
    { kind: 'receive', node: 'n1', peer: 'client', connection: 1 },
    ...['n1', 'n2', 'n3'].map((node) => ({ kind: 'write', node, file: 'wal', end: null })),
  ];
  const events = drafts.map(
    (draft, at) => ({ ...payload, ...draft, at: (5001 + at) * 1e6, number: at + 1 }) as IoEvent,
  );
  return { ...data, trial: { ...data.trial, nodes: ['n1', 'n2', 'n3'] }, io: { events, total: events.length } };
}

async function withRaftLogs(): Promise<TrialData> {
  const data = await invariant();
  const log = {
    isUp: true,
    role: 'follower',
    term: 8,
    from: 1,
    terms: [1, 1, 2, 8, 8, 8, 8, 8],
    lastIndex: 8,
    lastTerm: 8,
  };
  const logs = data.trial.nodes.map((node, commit) => ({ ...log, node, commit }));
  const anomalies = data.verdict.anomalies
    .slice(0, 1)
    .map((one) => ({ ...one, facts: { ...one.facts, logs, index: 4 } }));
  return withVerdict(data, { ...data.verdict, anomalies });
}

const renameNodes = (data: TrialData, names: readonly string[]): TrialData =>
  JSON.parse(JSON.stringify(data).replace(/\bn([1-5])\b/g, (_, number) => names[number - 1] as string));

const CASES = Object.entries({ staleRead, lostWrite, splitBrain, passing, withRaftLogs, withDisks }).flatMap(
  ([trial, make]) =>
    Object.entries(NAMES).map(([kind, names]) => ({
      name: `${trial}-${kind}`,
      names,
      make: async () => renameNodes(await make(), names),
    })),
);

const { open, sharedTab } = useReportPages(Object.fromEntries(CASES.map(({ name, make }) => [name, make])));

async function recordCanvasLabels(): Promise<void> {
  const script = await sharedTab().page.addInitScript(RECORD_CANVAS_LABELS);
  onTestFinished(() => script.dispose());
}

describe.skipIf(lacks('chromium'))('the labels of a report', () => {
  test.each(CASES)('fit, and name each node in full: $name', async ({ name, names }) => {
    await recordCanvasLabels();
    const { page } = await open(name);
    for (const width of [1280, 800, 390]) {
      await page.setViewportSize({ width, height: 800 });
      // A canvas learns of its size in one frame, and is drawn by the next.
      await page.evaluate(`${NEXT_FRAME}.then(() => ${NEXT_FRAME})`);
      const labels = await listLabels(page);
      const pictures = Map.groupBy(labels, ({ picture }) => picture);
      const withFirstNode = [...pictures.values()].filter((ofPicture) =>
        ofPicture
          .map(({ text }) => text)
          .join('')
          .includes(names[0] as string),
      );
      const texts = [...labels.map(({ text }) => text), await page.locator('main').innerText()].join(' ');
      const cutNames = (texts.match(/[\w-]{4,}…|…[\w-]{4,}/g) ?? []).filter((cut) =>
        names.some((node) => node.length > cut.length && node.includes(cut.replace('…', ''))),
      );
      expect({
        width,
        faults: findLabelFaults(labels),
        cutNames,
        isMeasured: withFirstNode.length > 1,
        pageWidth: await page.evaluate('document.documentElement.scrollWidth'),
      }).toEqual({ width, faults: [], cutNames: [], isMeasured: true, pageWidth: width });
    }
  });

  test('fit into the charts on a phone', async () => {
    await recordCanvasLabels();
    const { page } = await open('staleRead-pods', { width: 390 });
    await goTo(page, '#charts');
    await untilTrue(page, "[...document.querySelectorAll('#charts-root canvas')].at(-1)?.labels?.length > 0");
    const labels = await listLabels(page);
    expect(findLabelFaults(labels)).toEqual([]);
    expect(labels.filter(({ text }) => text === NAMES.pods[4]).length).toBeGreaterThan(1);
  });

  test('name the key of each call that is not on the key in focus', async () => {
    await recordCanvasLabels();
    const { page } = await open('staleRead-short', {}, '#t=8.39,8.42&key=k77');
    await page.evaluate(NEXT_FRAME);
    const texts = (await listLabels(page)).flatMap(({ picture, text }) => (picture.startsWith('canvas') ? text : []));
    expect(texts).toContain('read → 12');
    expect(texts).toContainEqual(expect.stringMatching(/^k(?!77)\d+: (read|write|cas)/));
  });
});
