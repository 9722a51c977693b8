import { describe, expect, it } from 'vitest';
import { judge } from '../../checker/judge.ts';
import { diagnose } from '../../diagnosis/diagnose.ts';
import type { Json, Operation } from '../../history/operation.ts';
import { describeTrialVerdict } from '../../reports/trial/sentence/verdict.ts';
import { trialOfHistory } from '../../reports/trial/trial-data.ts';
import { operation, read } from '../reports/records.ts';

async function examine(model: string, calls: readonly Operation[], namesNodes = true) {
  const operations = calls.map((call, index) => ({
    ...call,
    index,
    process: Number(call.node?.slice(1)),
    node: namesNodes ? call.node : null,
  }));
  const data = trialOfHistory('history', operations, await judge(operations, { model }), {}, []);
  return { text: describeTrialVerdict(data), lost: [...diagnose(data).losses.lost].map(({ value }) => value) };
}

const readAll = (lists: readonly Json[]) => lists.map((list, at) => read(10 + at, list, `n${at + 1}`));
const NOT_SPREAD = {
  text: expect.stringMatching(/^Element did not spread: (?!.*(lost|gone|nobody)).*has the missing/),
  lost: [],
};

describe.each([
  ['broadcast', 'broadcast'],
  ['g-set', 'add'],
])('with the model %s', (model, f) => {
  const add = operation(1, f, 7);

  it.each([true, false])('an element that any node still has is not lost (named nodes: %s)', async (namesNodes) => {
    for (let holders = 0b001; holders < 0b111; holders++) {
      const lists = [1, 2, 4].map((bit) => (holders & bit ? [7] : []));
      expect(await examine(model, [add, ...readAll(lists)], namesNodes)).toEqual(NOT_SPREAD);
    }
  });

  it('an element is lost if no node has it, or if nodes dropped it', async () => {
    const lost = { text: expect.stringMatching(/^Lost element/), lost: [7] };
    expect(await examine(model, [add, ...readAll([[], [], []])])).toEqual(lost);
    expect(await examine(model, [add, read(2, [7], 'n2'), ...readAll([[7], [], []])])).toEqual(lost);
  });

  it('a loss beside an element that did not spread is counted alone', async () => {
    expect((await examine(model, [add, operation(2, f, 8), ...readAll([[7], [], []])])).lost).toEqual([8]);
  });
});

it('an element of a full set is not lost while one node has it', async () => {
  expect(await examine('set-full', [operation(1, 'add', 7), ...readAll([[7], [], []])])).toEqual(NOT_SPREAD);
});

it("a log's message is not lost while one node has it", async () => {
  const polls = readAll([[[0, 7]], [], []]).map((call) => ({ ...call, f: 'poll', value: 0 }));
  expect(await examine('log', [operation(1, 'append', 7, { result: 0 }), ...polls])).toEqual(NOT_SPREAD);
});
