import { expect, it } from 'vitest';
import type { Json, Operation } from '../../../../history/operation.ts';
import { checkAsFile, describeVerdict } from '../../check-as-file.ts';

type Call = readonly [f: 'enqueue' | 'dequeue', element: Json, outcome?: Operation['outcome']];

/** Makes the same calls on each of two queues. */
async function checkQueues(...calls: Call[]) {
  const history = ['orders', 'refunds']
    .flatMap((key) => calls.map((call) => [key, ...call] as const))
    .map(([key, f, element, outcome = 'ok'], index): Operation => {
      const [value, result] = f === 'enqueue' ? [element, null] : [null, element];
      const times = { invokedAt: 10 * index, completedAt: 10 * index + 5 };
      return { index, process: index, f, key, value, outcome, result, error: null, node: null, ...times };
    });
  const { verdict, error } = await checkAsFile(history, { expect: ['at-least-once'] });
  return verdict === null ? error : describeVerdict(history, verdict);
}

const EMPTY: Call = ['dequeue', null];

it('at least once, a queue may reorder and repeat its elements, and seem empty for a while', async () => {
  const taken = [2, 1, 2].map((element): Call => ['dequeue', element]);
  expect(await checkQueues(['enqueue', 1], ['enqueue', 2], EMPTY, ...taken)).toMatch(/^Pass: .* at least once/);
});

it.each<[string, Call[], RegExp]>([
  ['was drained', [EMPTY], /^Element never came out.*orders/],
  ['was not drained', [], /queue orders, but the queue was never drained.*queue refunds/],
  [
    'had a dequeue that timed out',
    [['dequeue', null, 'info'], EMPTY],
    /queue orders, but may have gone.*queue refunds/,
  ],
])('the verdict on a missing element names its queue, if that %s', async (_, calls, sentence) => {
  expect(await checkQueues(['enqueue', 46], ...calls)).toMatch(sentence);
});
