import { expect, it } from 'vitest';
import type { Anomaly, Coverage } from '../../../checker/verdict.ts';
import { listCoverageGaps } from '../../../reports/trial/coverage.ts';
import { renderDownloads } from '../../../reports/trial/downloads.ts';
import { renderHeader } from '../../../reports/trial/first-screen/header.ts';
import { renderNonViolation } from '../../../reports/trial/first-screen/non-violation.ts';
import { renderReport } from '../../../reports/trial/report.ts';
import { describeTrialVerdict } from '../../../reports/trial/sentence/verdict.ts';
import { anomaly, event, fault, logLine, operation, read, status, textOf, trialWith } from '../records.ts';

const COMPLETE: Coverage = {
  leaderChanges: 1,
  restarts: 2,
  okDuringFaults: 3,
  keysRead: 4,
  unsyncedDropped: true,
  peersConnected: true,
};

it.each<{ change: Partial<Coverage>; nodes?: number; gap: string | null }>([
  { change: { load: { asked: 100, ran: 50, ok: 25 } }, gap: null },
  { change: { load: { asked: 100, ran: 49, ok: 49 } }, gap: '49 of 100 planned' },
  { change: { load: { asked: 100, ran: 50, ok: 1 } }, gap: null },
  { change: { leaderChanges: 0 }, gap: 'test with kill or partition; to require a failover, set majorityServes' },
  { change: { leaderChanges: 0, majorityServes: true }, gap: 'no failover was seen: test with kill' },
  { change: { leaderChanges: null, majorityServes: true }, gap: 'report it in status' },
  { change: { leaderChanges: 0, failoverMs: 1000 }, gap: 'to require a failover' },
  { change: { leaderChanges: 0, failoverMs: 0 }, gap: null },
  { change: { leaderChanges: 0 }, nodes: 1, gap: null },
  { change: { leaderChanges: null }, gap: 'no failover was seen: if the store has a leader, report it in status' },
  { change: { leaderChanges: null, sparedRoles: [] }, gap: 'no failover was seen' },
  { change: { leaderChanges: null }, nodes: 1, gap: null },
  { change: { leaderChanges: null, independentNodes: true }, gap: null },
  { change: { sparedRoles: ['proxy'] }, gap: 'untested faults: kill:proxy' },
  { change: { unconnected: ['n2'] }, gap: 'a message to or from n2' },
  { change: { unconnected: ['n2'], peersConnected: false }, gap: 'between the nodes: a connection' },
  { change: { peersConnected: null }, gap: null },
  { change: { silentNodes: ['n2'] }, gap: 'served through n2' },
  { change: { clientRestarts: 1 }, gap: null },
  { change: { writesSpread: false }, gap: "another node's write" },
  { change: { skippedOperations: ['cas'] }, gap: 'cas (the client lacks it)' },
  { change: { uncalledMethods: ['cas'] }, gap: 'untested methods: cas' },
  { change: { restarts: 0 }, gap: 'no node restarted' },
  { change: { unsyncedDropped: false }, gap: 'unsynced' },
  { change: { restarts: 0, unsyncedDropped: false, impossible: ['restart', 'power-loss'] }, gap: null },
  { change: { keysRead: 0 }, gap: 'nothing was read' },
  { change: { allowedGaps: ['allowed'] }, gap: 'allowed' },
  { change: { simulatedThreads: true }, gap: 'no thread was interrupted' },
  { change: { platformGaps: ['no FUSE'] }, gap: 'no FUSE' },
])('a pass with $change has the gap $gap', ({ change, nodes = 3, gap }) => {
  const gaps = listCoverageGaps({ ...COMPLETE, ...change }, nodes, 'cas-register');
  expect(gaps.map(({ text, remedy }) => `${text}: ${remedy}`)).toEqual(
    gap === null ? [] : [expect.stringContaining(gap)],
  );
});

it('the report of a pass counts effective faults, distinct elections and unanswered operations', async () => {
  const data = await trialWith({
    operations: [operation(1, 'write', 1), read(2, 1), read(3, 1), operation(4, 'write', 2, { outcome: 'info' })],
    faults: [
      fault('kill', 1, 2),
      fault('kill', 3, 4),
      fault('pause', 5, 6, { bit: false }),
      fault('clock', 7, null, { bit: false }),
    ],
    nodeEvents: [
      status(0, 'n1', 'leader', 2),
      status(1, 'n1', 'leader', 2),
      status(2, 'n2', 'candidate', 3),
      status(3, 'n2', 'leader', 4),
    ],
    verdict: { outcome: 'pass', coverage: COMPLETE },
  });
  const text = textOf(renderReport(data));
  for (const part of [
    'with 2 faults that took effect',
    '2 faults took effect: kill.',
    'Faults that missed their effect: pause.',
    '1 operation (25%) got no answer',
    'Hardly any operations overlapped',
    '1 leader change, 2 restarts, 3 successful operations during faults, 4 keys read',
    '75% / 0% / 25%',
    'Elections won 2 (terms 2 to 4)',
    'kill of n1 3.000 s 1 s ✓ yes',
    'pause of n1 5.000 s 1 s ✗ no effect seen',
    'clock of n1 7.000 s to the end still active',
  ])
    expect(text).toContain(part);
});

it('an undecided trial names three open keys, and counts the decided ones', async () => {
  const operations = [...'abcdefg'].map((key, at) => operation(at, 'write', 1, { key }));
  const keys = [...'abcde'].map((key) => ({ key, valid: 'unknown', operations: 1, ms: 1, reason: 'no time' }) as const);
  const data = await trialWith({ operations, verdict: { outcome: 'unknown', keys } });
  expect(describeTrialVerdict(data)).toContain(
    'keys a, b, c and 2 more: no time. No inconsistency was found on the other 2 keys.',
  );
  expect(textOf(renderNonViolation(data))).toContain('2 of 7 keys were checked');
});

it('a broken trial quotes the last lines of the node that exited unasked', async () => {
  const data = await trialWith({
    nodeEvents: [
      event(1, 'n1', 'exited', { asked: true }),
      event(2, 'n3', 'exited', { asked: false, faultedDependency: 'n1' }),
      event(3, 'n2', 'exited', { asked: false }),
    ],
    logs: [...[...'abcdefghijkl'].map((text) => logLine(1, 'n2', text)), logLine(2, 'n1', 'other')],
    verdict: { outcome: 'broken' },
  });
  expect(textOf(renderNonViolation(data))).toContain('Its last lines c d e f g h i j k l');
});

it('a remedy is the first command, and an empty history is not offered for checking', async () => {
  const repeat = (['repro', 'check'] as const).map((name) => ({ name, command: name, expect: null }));
  const data = await trialWith({ repeat, remedy: { name: 'remedy', command: 'remedy', expect: null } });
  expect(renderHeader(data).markup.match(/(?<=data-copy=")\w+/g)).toEqual(['remedy', 'repro']);
});

it('only a history without a wrong answer is offered with the warning that it may pass', async () => {
  const textWith = async (...anomalies: Anomaly[]) =>
    textOf(renderDownloads(await trialWith({ operations: [read(1, null)], verdict: { anomalies } })));
  expect(await textWith(anomaly(1))).toContain('may pass');
  expect(await textWith(anomaly(1), anomaly(2, { violation: 'linearizability' }))).not.toContain('may pass');
  expect(await textWith()).not.toContain('may pass');
});

it('the header of a clean rerun opens with a crash site of the failure that it missed', async () => {
  const crashPoint = { node: 'n1', call: 'sync', when: 'before', site: 'sync log after write' };
  const data = await trialWith({
    operations: [operation(1, 'write', 1), read(8, 1)],
    faults: [fault('kill', 2, 6, { asked: { crashPoint } })],
  });
  const renderRerun = (...failureSites: string[]): string =>
    textOf(renderHeader({ ...data, trial: { ...data.trial, outcome: 'pass', provenance: { failureSites } } }));
  expect(renderRerun(crashPoint.site)).not.toContain('missed');
  expect(renderRerun(crashPoint.site, 'rename snapshot')).toMatch(
    /Crash site missed Ordeal This replay missed .*rename snapshot.*does not show a fix/,
  );
});
