import { describe, expect, it } from 'vitest';
import { toPeriod } from '../../../diagnosis/faults/find-periods.ts';
import type { NodeEvent } from '../../../history/trial-records.ts';
import {
  formatEntry,
  toAnomalyEntry,
  toCompletionEntry,
  toFaultEntries,
  toInvocationEntry,
  toLineEntry,
  toMessageEntry,
  toNodeEntries,
} from '../../../reports/log/entries.ts';
import { filterEntries, type LogFilter } from '../../../reports/log/filter.ts';
import { describeRelatedExceptions } from '../../../reports/trial/log/exceptions.ts';
import { findLinesNearAnomaly } from '../../../reports/trial/log/nearby.ts';
import { anomaly, event, fault, logLine, message, operation, read, status, trialWith } from '../records.ts';

describe('the log of a trial', () => {
  it('tells a status or a clock only when it changes, and the status again after a restart', () => {
    const events = [
      status(2, 'n1', 'leader', 1),
      status(1, 'n1', 'leader', 1),
      event(3, 'n1', 'exited', { code: 2 }),
      event(4, 'n1', 'started'),
      status(5, 'n1', 'leader', 1),
      ...[0, -2e9, -2e9, 0].map((offsetNs, at) => event(6 + at, 'n1', 'clock', { offsetNs })),
    ];
    expect(toNodeEntries(events).map(({ at, text }) => `${at / 1e9} ${text}`)).toEqual([
      '1 is leader in term 1',
      '3 exited (exit code 2)',
      '4 started',
      '5 is leader in term 1',
      '7 clock is 2 s behind',
      '9 clock is on time',
    ]);
  });

  it('tells a spontaneous kill from a power cut', () => {
    const events = [false, true].map((lostPower, at) => event(at, 'n1', 'exited', { code: 'crash', lostPower }));
    expect(toNodeEntries(events).map(({ text }) => text)).toEqual([
      'exited (killed by the simulator)',
      'exited (power cut by the simulator)',
    ]);
  });

  it('tells the end of a fault unless a node event does', () => {
    const faults = [fault('partition', 1, 5), fault('pause', 2, 3, { bit: false }), fault('clock', 4, null)];
    expect(toFaultEntries(faults.map(toPeriod)).map(({ text }) => text)).toEqual([
      'partition of n1, for 4 s',
      'pause of n1, for 1 s (no effect seen)',
      'clock of n1',
      'end of the partition of n1',
    ]);
  });

  it('shows an empty result only for a read that succeeded', () => {
    expect(toCompletionEntry(read(1, null))).toMatchObject({ at: 1.1e9, text: 'client 0 ok: read of k → nothing' });
    expect(toCompletionEntry(operation(1, 'write', 2)).text).not.toContain('→');
    expect(toCompletionEntry({ ...read(1, null), outcome: 'info', error: 'timeout' }).text).toBe(
      'client 0 info: read of k (timeout)',
    );
  });

  it('repeats the columns on each line of a text', () => {
    expect(formatEntry(toLineEntry({ ...logLine(1, 'n1', 'a\nb'), level: 'warn' }), 2)).toBe(
      '  1.000000  n1  log      [warn] a\n  1.000000  n1  log      b\n',
    );
  });

  const entries = {
    start: toNodeEntries([event(0, 'n1', 'started')])[0]!,
    first: toLineEntry(logLine(1, 'n1', 'recovered')),
    otherKey: toLineEntry(logLine(2, 'n1', 'stored k7')),
    third: toLineEntry(logLine(3, 'n1', 'listening')),
    fourth: toLineEntry(logLine(4, 'n1', 'idle')),
    ownKey: toLineEntry(logLine(5, 'n2', 'stored k3')),
    sent: toMessageEntry(message(6, 'n2', 'n1', { key: 3 })),
    transaction: toInvocationEntry(
      operation(7, 'txn', [
        ['r', 'k3'],
        ['r', 'k4'],
      ]),
    ),
    otherCall: toInvocationEntry(read(8, 1)),
    fault: toFaultEntries([toPeriod(fault('kill', 9, null))])[0]!,
    anomaly: toAnomalyEntry({ at: 10e9, title: 'Write skew', key: 'k2, k3' }),
  };

  it.each<{ filter: LogFilter; system?: string; kept: string }>([
    { filter: { nodes: ['n2'] }, kept: 'ownKey sent fault anomaly' },
    { filter: { keys: ['k3'] }, kept: 'start first third ownKey transaction fault anomaly' },
    { filter: { keys: ['k3'], kinds: ['log'] }, kept: 'first third ownKey' },
    { filter: { keys: ['k3'], kinds: ['message'] }, system: 'maelstrom', kept: 'sent' },
  ])('is narrowed by $filter', ({ filter, system = null, kept }) => {
    const found = new Set(filterEntries(Object.values(entries), filter, system));
    expect(
      Object.entries(entries)
        .flatMap(([name, entry]) => (found.has(entry) ? name : []))
        .join(' '),
    ).toBe(kept);
  });

  it('quotes every node that logged at that time', async () => {
    const data = await trialWith({
      logs: [
        logLine(4.5, 'n2', 'leader'),
        logLine(4.8, 'n1', 'further'),
        logLine(5, 'n1', 'nearest'),
        logLine(5, 'n3', 'bystander'),
      ],
    });
    expect(findLinesNearAnomaly(data, anomaly(5, { facts: { nodes: ['n1'] } })).map(({ text }) => text)).toEqual([
      'leader',
      'further',
      'nearest',
      'bystander',
    ]);
  });
});

it('a crash quotes its node’s last exception, unless a restart followed or the reason has it', async () => {
  const thrown = (at: number, node: string, text: string) =>
    logLine(at, node, `Error: ${text}\n    at run (/app/node.js:1:2)`);
  const logs = [thrown(1, 'n1', 'early'), thrown(2, 'n1', 'fatal'), thrown(3, 'n2', 'other')];
  const sentencesFor = async (reason: string, ...nodeEvents: NodeEvent[]) =>
    describeRelatedExceptions(
      await trialWith({ logs, nodeEvents }),
      anomaly(5, { violation: 'crash', facts: { reason, detail: { node: 'n1' } } }),
    );
  expect(await sentencesFor('exited')).toEqual([expect.stringContaining('fatal')]);
  expect(await sentencesFor('Error: fatal')).toEqual([]);
  expect(await sentencesFor('exited', event(0, 'n1', 'started'), event(4, 'n1', 'started'))).toEqual([]);
});
