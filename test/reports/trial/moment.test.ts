import { expect, it } from 'vitest';
import { diagnose } from '../../../diagnosis/diagnose.ts';
import { renderMomentOfAnswer } from '../../../reports/trial/first-screen/moment.ts';
import { renderLogExcerpt } from '../../../reports/trial/log/quote.ts';
import { chooseMessages } from '../../../reports/trial/messages/choose.ts';
import { renderOverview } from '../../../reports/trial/overview.ts';
import { computeChartSeries } from '../../../reports/trial/page-data/series.ts';
import { createSentenceContext } from '../../../reports/trial/sentence/context.ts';
import { fault, logLine, message, operation, read, status, textOf, trialWith } from '../records.ts';

/** The wrong answer comes from n3, at 6.1 s. */
const operations = [operation(0, 'write', 1, { key: 'other' }), operation(5, 'write', 2), read(6, null, 'n3')];
const poll = (at: number, role: string, term: number) => status(at, 'n3', role, term, null);

async function describeMoment(records: Parameters<typeof trialWith>[0]): Promise<string> {
  const data = await trialWith({ operations, ...records });
  return textOf(renderMomentOfAnswer(createSentenceContext(data, data.verdict.anomalies[0]!))).trim();
}

it.each([
  [
    [poll(4, 'not leading', 1), poll(6.2, 'leader', 2)],
    'n3 became leader around that time: a poll first saw it lead 100 ms after its answer.',
  ],
  [[poll(4, 'leader', 1), poll(6, 'leader', 3)], 'n3 was first seen as the new leader 100 ms before its answer.'],
  [[poll(3, 'not leading', 1), poll(4, 'leader', 2), poll(7, 'leader', 2)], ''],
  [[poll(6.15, 'not leading', 1), poll(6.2, 'leader', 2)], ''],
  [[status(4, 'n3', 'candidate', 2), status(6, 'n3', 'leader', 2)], 'n3 became leader 100 ms before its answer.'],
  [[status(4, 'n3', 'candidate', 2), status(6.2, 'n3', 'leader', 2)], ''],
])('a leader is called new only if it may just have been elected: case %#', async (nodeEvents, sentence) => {
  expect(await describeMoment({ nodeEvents })).toBe(sentence);
});

it('a leader is called old only if another has a later term', async () => {
  const describeBeside = (term: number) =>
    describeMoment({ nodeEvents: [status(2, 'n3', 'leader', 2), status(4, 'n1', 'leader', term)] });
  expect(await describeBeside(3)).toBe('n3 was the old leader: n1 was first seen to lead 2.1 s before this answer.');
  expect(await describeBeside(1)).toBe('');
});

it('the first screen quotes a node that had no part in the proof, and no chatter', async () => {
  const chatter = [1, 2, 3].map((n) => logLine(6.1, 'n3', `request ${n}`));
  expect(await describeMoment({ logs: [logLine(5, 'n3', 'far'), logLine(6.097, 'n2', 'won'), ...chatter] })).toMatch(
    /^Logged around the moment when the wrong answer reached the client: 3 ms before n2 won [\d.]+ n2 won$/,
  );
});

it('the log and the messages begin at the last fault before the proof', async () => {
  const data = await trialWith({
    operations,
    faults: [fault('partition', 1, 2), fault('partition', 4.5, 7)],
    nodeEvents: [status(1.5, 'n1', 'leader', 1)],
    logs: [logLine(4.4, 'n1', 'stored k'), logLine(4.6, 'n2', 'no contact')],
  });
  expect(textOf(renderLogExcerpt(data, data.verdict.anomalies[0]!))).toMatch(/^ ?What n2 logged 4\.50+ - partition/);
  const messages = [message(1.4, 'n3', 'n1'), message(5, 'n1', 'n2')];
  expect(chooseMessages(messages, data.nodeEvents, diagnose(data).focus, 14, [], 4.5e9)).toEqual(messages.slice(1));
});

it('the picture of a whole trial has the targets of faults, the leaders and a scale', async () => {
  const faults = [fault('clock', 1, 3, { targets: ['n3'] })];
  const data = await trialWith({ operations, faults, nodeEvents: [status(1, 'n1', 'leader', 1)] });
  const series = computeChartSeries(data.operations, faults, data.nodeEvents, data.trial.durationNs);
  expect(renderOverview(data, series)?.markup).toMatch(/>n3<\/text>.*>leader, term 1<\/text>.*>\d+\/s<\/text>/s);
});
