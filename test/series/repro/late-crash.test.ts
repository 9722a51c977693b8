import { expect, it } from 'vitest';
import type { Anomaly, Verdict } from '../../../checker/verdict.ts';
import type { Operation } from '../../../history/operation.ts';
import { MS } from '../../../history/time-units.ts';
import type { NodeEvent } from '../../../history/trial-records.ts';
import { isLateCrash } from '../../../series/repro/sites/late-crash.ts';

const EARLY = { atMs: 500, writes: 10, valueBytes: undefined, events: { started: 0, serving: 5 } };

it.each([
  ['soon after a few small writes', {}, false],
  ['after more writes', { writes: 11 }, true],
  ['with large values', { valueBytes: 1000 }, true],
  ['after a second of service', { atMs: 1005 }, true],
  ['in its recovery', { atMs: 9000, writes: 100, events: { serving: 5, started: 8000 } }, false],
])('whether a checkpoint may have been due if a node crashes %s', (_, change, isLate) => {
  const { atMs, writes, valueBytes, events } = { ...EARLY, ...change };
  const crash = { shape: 'crash', at: atMs * MS, facts: { detail: { node: 'n1' } } } as unknown as Anomaly;
  const calls = [...Array(writes).fill('write'), ...Array(50).fill('read')];
  const record = {
    operations: calls.map((f) => ({ f, invokedAt: 0 }) as Operation),
    nodeEvents: Object.entries(events).map(([kind, ms]) => ({ node: 'n1', kind, at: ms * MS }) as NodeEvent),
    verdict: { coverage: { valueBytes } } as Verdict,
  };
  expect(isLateCrash(crash, record)).toBe(isLate);
});
