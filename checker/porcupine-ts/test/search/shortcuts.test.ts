import { expect, it } from 'vitest';
import { generateRegisterHistory } from '../../bench/histories.ts';
import { check } from '../../src/check.ts';
import { Limits } from '../../src/limits.ts';
import { casRegister } from '../../src/models/register.ts';
import { GENERAL_METHOD } from '../../src/search/general.ts';
import type { Search } from '../../src/search/search.ts';
import { createShortcuts } from '../../src/search/shortcuts.ts';
import { buildTimeline } from '../../src/timeline.ts';
import { verify } from '../../src/verify.ts';
import { createRandom } from '../histories.ts';
import { longerHistory } from '../longer-histories.ts';
import { LONGER_CASES } from '../longer-subjects.ts';

it('rejects a stale read at the end of a long history in few more steps than the history takes to pass', () => {
  const history = generateRegisterHistory({ operations: 100_000, clients: 10, values: 5 });
  const last = ([{ f: 'write', value: 1 }, { f: 'write', value: 2 }, { f: 'read' }] as const).map((input, at) => {
    const time = 1e9 + at;
    return { id: time, process: 0, input, output: 1, call: time, return: time };
  });
  const stepsMax = check(casRegister(), history).statistics.steps + 20_000;
  expect(check(casRegister(), [...history, ...last], { stepsMax, explainMax: 0 }).outcome).toBe('violation');
});

it('passes a stack history by the textbook order when the general search is stuck', () => {
  const { subject, lengths, clientsMax } = LONGER_CASES.stack!;
  const random = createRandom(~65);
  const shape = { operations: lengths[random.nextInt(4)]!, clients: 2 + random.nextInt(clientsMax - 1) };
  const { operations } = longerHistory(subject, shape, 65);
  const [part] = check(subject.model, operations, { stepsMax: 250_000 }).partitions;
  expect(part).toMatchObject({ outcome: 'pass', method: 'textbook search' });
  expect(verify(subject.model, operations, part!.linearization!)).toBeNull();
});

it.each([
  [0, 'textbook search'],
  [1e6, undefined],
])('shares the memory limit with a stuck search that holds %i bytes', (memoryBytes, method) => {
  const timeline = buildTimeline(generateRegisterHistory({ operations: 20, clients: 2, values: 5 }));
  const stuck = { method: GENERAL_METHOD, steps: 0, furthestEvent: 0, memoryBytes };
  const tryShortcuts = createShortcuts(casRegister(), timeline, stuck as Search, new Limits({ memoryBytes: 1e6 }, 0));
  tryShortcuts();
  stuck.steps = 10_000;
  expect(tryShortcuts()?.method).toBe(method);
});
