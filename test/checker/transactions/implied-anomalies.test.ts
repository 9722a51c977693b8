import { describe, expect, it } from 'vitest';
import { judge } from '../../../checker/judge.ts';
import type { Json, Operation } from '../../../history/operation.ts';

/** Concurrent transactions, followed by reads of the final state. */
function history(...transactions: Json[][]): Operation[] {
  const last = [
    ['r', 'x', [1, 2]],
    ['r', 'y', [1, 2]],
  ];
  return [...transactions, last].map((steps, index) => ({
    index,
    process: index,
    f: 'txn',
    key: null,
    value: steps,
    outcome: 'ok',
    result: steps,
    error: null,
    invokedAt: index === transactions.length ? 100 : index,
    completedAt: index === transactions.length ? 110 : 50 + index,
    node: null,
  }));
}

const READ_SKEW = [
  [
    ['append', 'x', 1],
    ['append', 'y', 1],
  ],
  [
    ['r', 'x', [1]],
    ['r', 'y', null],
  ],
];
const WRITE_SKEW = [
  [
    ['r', 'x', [1]],
    ['append', 'y', 2],
  ],
  [
    ['r', 'y', [1]],
    ['append', 'x', 2],
  ],
];
const LONG_FORK = [
  [['append', 'x', 2]],
  [['append', 'y', 2]],
  [
    ['r', 'x', [1, 2]],
    ['r', 'y', [1]],
  ],
  [
    ['r', 'x', [1]],
    ['r', 'y', [1, 2]],
  ],
];

const kinds = async (operations: readonly Operation[], everyKind: boolean): Promise<string[]> =>
  (await judge(operations, { everyKind })).anomalies.map(({ shape }) => shape).sort();

describe('anomalies that a milder one implies', () => {
  it.each([
    ['write-skew', WRITE_SKEW],
    ['long-fork', LONG_FORK],
  ] as const)('%s is reported alongside read skew when all kinds are requested', async (kind, steps) => {
    const operations = history(...READ_SKEW, ...steps);
    expect(await kinds(operations, false)).toEqual(['read-skew']);
    expect(await kinds(operations, true)).toEqual([kind, 'read-skew'].sort());
  });

  it.each([
    ['write-skew', WRITE_SKEW],
    ['long-fork', LONG_FORK],
  ] as const)("%s matches the checker's own finding when no milder anomaly occurred", async (kind, steps) => {
    const first = [
      ['append', 'x', 1],
      ['append', 'y', 1],
    ];
    expect(await kinds(history(first, ...steps), false)).toEqual([kind]);
  });

  it('are not reported for serial transactions', async () => {
    const inOrder = [
      [
        ['append', 'x', 1],
        ['append', 'y', 1],
      ],
      [
        ['r', 'x', [1]],
        ['append', 'x', 2],
      ],
      [['append', 'y', 2]],
    ];
    expect(await kinds(history(...inOrder), true)).toEqual([]);
  });
});
