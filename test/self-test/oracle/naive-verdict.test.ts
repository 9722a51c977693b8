import { describe, expect, it } from 'vitest';
import type { Operation } from '../../../history/operation.ts';
import { SECOND } from '../../../history/time-units.ts';
import type { FaultRecord, NodeEvent } from '../../../history/trial-records.ts';
import { type StoredRecord, whyNotGreen } from './naive-verdict.ts';

const NODES = ['n1', 'n2', 'n3'];

const call = (second: number, node: string, f: string, outcome: string, more: object = {}) =>
  ({ invokedAt: second * SECOND, node, f, key: 'k', value: null, result: 1, outcome, ...more }) as Operation;

const fault = (kind: string, targets: readonly string[], from: number, to: number, evidence: object = {}) =>
  ({ kind, targets, startedAt: from * SECOND, endedAt: to * SECOND, evidence }) as FaultRecord;

const judge = (parts: Partial<StoredRecord>) =>
  whyNotGreen({
    spec: { nodes: 3, recoveryMs: 5000, operationTimeoutMs: 300 },
    verdict: {},
    operations: [],
    faults: [],
    nodeEvents: [],
    ...parts,
  });

describe('an exit', () => {
  const judgeExit = (detail: object, faults: FaultRecord[] = []) =>
    judge({ faults, nodeEvents: [{ kind: 'exited', node: 'n1', at: 2 * SECOND, detail } as NodeEvent] });

  it.each([
    { asked: true, signal: 'SIGABRT' },
    { closed: true, code: 139 },
    { asked: true, code: 1, output: ['Error: no', 'Node.js v24.1.0'] },
    { code: 0, expected: false },
  ])('is abnormal with %j', (detail) => {
    expect(judgeExit(detail)).toBe('n1 ended abnormally');
  });

  it.each([{ signal: 'SIGKILL' }, { closed: true, code: 1 }])('is normal with %j', (detail) => {
    expect(judgeExit(detail)).toBeNull();
  });

  it('may be an abort after a disk error, but no segmentation fault', () => {
    const faults = [fault('disk', ['n1'], 1, 3)];
    expect(judgeExit({ signal: 'SIGABRT' }, faults)).toBeNull();
    expect(judgeExit({ signal: 'SIGSEGV' }, faults)).toBe('n1 ended abnormally');
  });

  it('is abnormal if a clean stop has noted a crash', () => {
    const closings = [{ node: 'n2', hasCrashed: true }];
    expect(judge({ faults: [fault('clean-stop', ['n2'], 1, 2, { closings })] })).toBe('n2 ended abnormally');
  });
});

describe.each([
  { f: 'read', range: {} },
  { f: 'watch', range: { key: 'a', value: ['z', 0] } },
])('acknowledged data that a $f asks for', ({ f, range }) => {
  const judgeReads = (servedBefore: readonly string[], servesAfter: readonly string[]) => {
    const ask = (second: number, serving: readonly string[]) =>
      NODES.map((node) => call(second, node, f, serving.includes(node) ? 'ok' : 'fail', range));
    const operations = [call(0, 'n1', 'write', 'ok'), ...ask(0.5, servedBefore), ...ask(3, servesAfter)];
    return judge({ operations: [...operations, ...ask(4, servesAfter)], faults: [fault('kill', NODES, 1, 2)] });
  };

  it('must come back', () => {
    expect(judgeReads(['n1'], [])).toBe('k was acknowledged, and never came back');
  });

  it('must come back through as many nodes as served before the faults', () => {
    expect(judgeReads(NODES, ['n1', 'n2'])).toBe('k was acknowledged, and never came back through n3');
    expect(judgeReads(['n1'], ['n2'])).toBeNull();
  });
});

describe('a silence', () => {
  /** Each node gets a write every second. Those of the silent nodes fail from second 3 on. */
  const writes = (silent: readonly string[], until: number) =>
    Array.from({ length: 30 }, (_, second) =>
      NODES.map((node) =>
        call(second, node, 'write', silent.includes(node) && second >= 3 && second < until ? 'info' : 'ok'),
      ),
    ).flat();

  it('between two faults may not outlast the recovery time, even on one node', () => {
    const faults = [fault('kill', ['n2'], 2, 4), fault('kill', ['n2'], 20, 21)];
    expect(judge({ faults, operations: writes(['n2'], 20) })).toMatch(/^without a fault, n2 served nothing/);
    expect(judge({ faults, operations: writes(['n2'], 9) })).toBeNull();
  });

  const CUT_OFF = ['n1>n2', 'n2>n1', 'n1>n3', 'n3>n1'];
  it.each([
    { during: fault('kill', ['n1'], 2, 20), majorityServes: true, isWrong: true },
    { during: fault('partition', ['n1'], 2, 20, { blockedLinks: CUT_OFF }), majorityServes: true, isWrong: true },
    { during: fault('partition', ['n1'], 2, 20, { blockedLinks: ['n1>n2'] }), majorityServes: true, isWrong: false },
    { during: fault('kill', ['n1', 'n2'], 2, 20), majorityServes: true, isWrong: false },
    { during: fault('kill', ['n1'], 2, 20), majorityServes: false, isWrong: false },
  ])('of all nodes is wrong only if a promised majority is healthy: %#', ({ during, majorityServes, isWrong }) => {
    expect(judge({ faults: [during], operations: writes(NODES, 20), verdict: { coverage: { majorityServes } } })).toBe(
      isWrong ? 'the majority n2, n3 served nothing for longer than the recovery time' : null,
    );
  });
});
