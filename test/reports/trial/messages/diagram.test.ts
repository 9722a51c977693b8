import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import type { Json } from '../../../../history/operation.ts';
import type { MessageRecord, NodeEvent } from '../../../../history/trial-records.ts';
import { renderMessageDiagram } from '../../../../reports/trial/messages/diagram.ts';
import { createReportContext } from '../../../../reports/trial/sentence/context.ts';
import { toInvariantAnomaly } from '../../../../trial/verdict/conclude.ts';
import { encodeFrame } from '../../../../world/processes/network/messages/frames.ts';
import { MessageJournal, takeJournal } from '../../../../world/processes/network/messages/journal.ts';
import { invariant } from '../../fixtures.ts';

const MS = 1e6;

function message(
  ms: number,
  from: string,
  to: string,
  type: string,
  fields: { [name: string]: Json } = {},
): MessageRecord {
  return { id: ms, from, to, type, term: 2, sentAt: ms * MS, arrivedAt: (ms + 1) * MS, detail: { message: fields } };
}

function event(ms: number, node: string, kind: NodeEvent['kind'], role: string | null = null): NodeEvent {
  return { at: ms * MS, node, kind, role, term: 2, commitIndex: 0, appliedIndex: null, detail: null };
}

/** n2 votes for n1, restarts, and a thousand messages later votes for n3 in the same term. */
async function doubleVote(text: string): Promise<string> {
  const base = await invariant();
  const vote = (ms: number, node: string) => [
    message(ms, node, 'n2', 'ask'),
    message(ms + 1, 'n2', node, 'vote', { text }),
  ];
  const noise = Array.from({ length: 1000 }, (_, at) => message(100 + at, 'n1', 'n4', 'beat', { at }));
  const anomaly = toInvariantAnomaly({
    invariant: 'election safety',
    kind: 'safety',
    summary: 'two leaders',
    nodes: ['n3', 'n1'],
    event: 1,
    at: 2002 * MS,
    facts: { term: 2 },
  });
  const data = {
    ...base,
    verdict: { ...base.verdict, anomalies: [anomaly] },
    faults: [],
    messages: [...vote(10, 'n1'), ...noise, ...vote(2000, 'n3')],
    logs: [{ at: 1600 * MS, node: 'n2', level: 'info' as const, text }],
    nodeEvents: [
      ...['n1', 'n2', 'n3'].map((node) => event(0, node, 'status', 'follower')),
      event(12, 'n1', 'status', 'leader'),
      event(1400, 'n2', 'exited'),
      event(1500, 'n2', 'started'),
      event(2002, 'n3', 'status', 'leader'),
    ],
  };
  return renderMessageDiagram(createReportContext(data))?.markup ?? '';
}

describe('the diagram of messages', () => {
  it('opens on both votes and the restart between them, and has more on request', async () => {
    const [few = '', more = ''] = (await doubleVote('yes')).split('<details>');
    const story = [
      'n2 → n1 vote term 2 text=yes',
      'n1 becomes leader',
      'n2 goes down',
      'n2 restarts',
      'n2 logs: yes',
      'n2 → n3 vote',
      'n2 votes for n3, and in the same term for n1',
      'n3 becomes leader',
      'two leaders',
    ];
    expect(few.replace(/<[^>]*>/g, '')).toMatch(new RegExp(story.join('.*'), 's'));
    expect(few.match(/is-(message|decisive)/g)?.length).toBeLessThanOrEqual(14);
    expect(more.match(/is-(message|decisive)/g)).toHaveLength(60);
  });

  it('points each arrow at its receiver', async () => {
    const arrow = /<line x1="([\d.]+)%" x2="([\d.]+)%"[^>]*><svg[^>]*><path class="arrowhead" d="M[^l]*l(-?\d+)/g;
    const directions = [...(await doubleVote('yes')).matchAll(arrow)].map(([, from, to, tipToBase]) => ({
      line: Math.sign(Number(to) - Number(from)),
      head: -Math.sign(Number(tipToBase)),
    }));
    expect(new Set(directions.map(({ line }) => line))).toEqual(new Set([-1, 1]));
    expect(directions.filter(({ line, head }) => line !== head)).toEqual([]);
  });

  it('keeps what nodes wrote as text', async () => {
    const markup = await doubleVote('<img>');
    expect(markup.includes('&lt;img&gt;')).toBe(true);
    expect(markup.includes('<img')).toBe(false);
  });
});

it('the journal of messages keeps the latest ones within its limit, and leaves no file', () => {
  const directory = mkdtempSync(path.join(tmpdir(), 'ordeal-journal-'));
  const journal = new MessageJournal(directory, 1000);
  for (let number = 0; number < 500; number++) {
    const frame = encodeFrame(JSON.stringify({ body: { type: 'grüße', number } }));
    journal.add({ from: 'a', to: 'b', number, frame, sentAt: number, at: number + 1, loss: number % 2 ? 'cut' : null });
    journal.flush();
  }
  const kept = takeJournal(directory, (lines) => lines);
  expect(kept.length).toBeLessThan(40);
  expect(kept.slice(-2)).toMatchObject([
    { type: 'grüße', arrivedAt: 499 },
    { arrivedAt: null, detail: { loss: 'cut', message: { number: 499 } } },
  ]);
  expect(readdirSync(directory)).toEqual([]);
  rmSync(directory, { recursive: true });
});
