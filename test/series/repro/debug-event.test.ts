import { describe, expect, it } from 'vitest';
import type { IoRecord, TransferEvent } from '../../../history/io-events.ts';
import type { Operation } from '../../../history/operation.ts';
import { chooseDefaultStop } from '../../../series/debug/default-stop.ts';
import { findDefaultEvent, isSameAction, requireNodeEvent } from '../../../series/debug/server-event.ts';
import { requireDebuggable } from '../../../series/repro/replay-under-debugger.ts';
import { parseSpec } from '../../../trial/spec/spec.ts';
import { buildSequentialTrial } from '../../reports/small-trial.ts';

function send(number: number, connection: number, bytes: string): TransferEvent {
  const { length } = bytes;
  return { number, at: number, kind: 'send', node: 'client', peer: 'n1', connection, offset: 0, length, bytes };
}
function receive(...args: Parameters<typeof send>): TransferEvent {
  return { ...send(...args), kind: 'receive', node: 'n1', peer: 'client' };
}

const IO: IoRecord = {
  events: [send(1, 1, 'k1 5'), send(2, 2, 'k1 7'), send(3, 3, 'k1 9'), receive(4, 1, 'k1 5'), receive(5, 2, 'k1 7')],
  total: 5,
};
const write = (value: number) =>
  ({ f: 'write', key: 'k1', value, node: 'n1', invokedAt: 0, completedAt: null }) as Operation;
const STALE = await buildSequentialTrial(
  { model: 'register' },
  ['write', 7310001],
  ['write', 7310002],
  ['read', null, 7310001],
);

describe('the event of repro --debug', () => {
  it('is by default the send of the wrong answer, and not of a simultaneous one', () => {
    const at = STALE.operations[2]?.completedAt ?? 0;
    const answer = (number: number, connection: number, bytes: string) => [
      { ...send(number, connection, bytes), node: 'n1', peer: 'client' },
      { ...receive(number + 1, connection, bytes), node: 'client', peer: 'n1' },
    ];
    const events = [send(1, 1, 'get'), send(2, 2, 'get'), ...answer(3, 1, '7310001'), ...answer(5, 2, '7310002')];
    const io = { events: events.map((event) => ({ ...event, at })), total: 6 };
    expect(findDefaultEvent(STALE, io, chooseDefaultStop(STALE))).toBe(3);
  });

  it('is otherwise the arrival of the first call that arrived, and not of a concurrent one', () => {
    expect(findDefaultEvent(STALE, IO, { calls: [write(9), write(7), write(5)] })).toBe(5);
    expect(() => findDefaultEvent(STALE, IO, { calls: [write(9)] })).toThrow('name an event');
  });

  it("is the node's last before a crash", () => {
    expect(findDefaultEvent(STALE, IO, { at: 4, node: 'n1', event: null })).toBe(4);
  });

  it("must exist, and be a simulated node's", () => {
    expect(() => requireNodeEvent(IO, 6)).toThrow('the trial has 5 events');
    expect(() => requireNodeEvent(IO, 2)).toThrow('n1 receives these bytes in event 5');
    expect(() => requireDebuggable(parseSpec({ seed: 1, world: 'processes' }))).toThrow('--world simulator');
  });

  it('may move in time after a rebuild, but not change its bytes', () => {
    expect(isSameAction(receive(4, 1, 'k1 5'), { ...receive(4, 1, 'k1 5'), at: 9 })).toBe(true);
    expect(isSameAction(receive(4, 1, 'k1 5'), receive(4, 1, 'k1 7'))).toBe(false);
  });
});
