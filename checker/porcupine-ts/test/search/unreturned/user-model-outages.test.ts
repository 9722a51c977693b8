import { expect, it } from 'vitest';
import { check } from '../../../src/check.ts';
import { kv } from '../../../src/models/kv.ts';
import { mutex } from '../../../src/models/locks.ts';
import { register } from '../../../src/models/register.ts';
import { verify } from '../../../src/verify.ts';
import type { AnyModel } from '../../core-rules.ts';

/** Without an output, it timed out. */
type Request = readonly [input: unknown, output?: unknown];

/** Checks requests made one after another, under a model stripped of its hints. */
const checkRequests = (given: unknown, requests: readonly Request[]) => {
  const { name, init, step, key } = given as AnyModel;
  const model = { name, init, step, key };
  const history = requests.map(([input, output], id) => ({
    id,
    process: id,
    input,
    output,
    call: id,
    return: output === undefined ? null : id,
  }));
  const part = check(model, history, { stepsMax: 50_000 }).partitions[0]!;
  if (part.outcome === 'pass') expect(verify(model, history, part.linearization!)).toBeNull();
  return part;
};

const timeouts = (input: (at: number) => unknown): Request[] => Array.from({ length: 200 }, (_, at) => [input(at)]);

it('finds two holders of a lock, although any of 200 timeouts can explain each refusal before them', () => {
  const outage = timeouts((at) => ({ f: at % 2 === 0 ? 'acquire' : 'release', owner: (at >> 1) % 20 }));
  const round: Request[] = [
    [{ f: 'acquire', owner: 'a' }, false],
    [{ f: 'acquire', owner: 'a' }, true],
    [{ f: 'release', owner: 'a' }, true],
  ];
  const right = [...outage, ...Array.from({ length: 20 }, () => round).flat()];
  const grants = ['b', 'c'].map((owner): Request => [{ f: 'acquire', owner }, true]);
  expect(checkRequests(mutex(), right).outcome).toBe('pass');
  expect(checkRequests(mutex(), [...right, ...grants]).violation).toMatchObject({
    core: [260, 261],
    confirmedBy: 'enumeration',
  });
});

it('lets each of 200 timed-out writes take effect once, but not twice', () => {
  const outage = timeouts((value) => ({ f: 'write', value }));
  const reads = (...values: number[]) => values.map((value): Request => [{ f: 'read' }, value]);
  expect(checkRequests(register(), [...outage, ...reads(150, 7, 90)]).outcome).toBe('pass');
  expect(checkRequests(register(), [...outage, ...reads(150, 7, 150)]).violation?.core).toEqual([200, 201, 202]);
});

it('takes the order of timed-out appends from the answer that shows them', () => {
  const outage = timeouts((at) => ({ f: 'append', key: 'k', value: `${at};` }));
  const text = Array.from({ length: 50 }, (_, at) => `${(37 * at) % 200};`).join('');
  expect(checkRequests(kv(), [...outage, [{ f: 'get', key: 'k' }, text]]).outcome).toBe('pass');
});
