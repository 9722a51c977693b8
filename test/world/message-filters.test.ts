import { expect, it } from 'vitest';
import { HELD_MESSAGES_MAX, type MessageFilter, MessageFilters } from '../../world/message-filters.ts';
import { encodeFrame, forEachFrame, parseFrame } from '../../world/processes/network/messages/frames.ts';
import { LinkQueue } from '../../world/processes/network/messages/link-queue.ts';
import { CLEAR_LINK } from '../../world/world.ts';

/** Sends one Maelstrom message for each letter of `types`, a nanosecond apart, and then removes the filter. */
function sendThrough(filter: MessageFilter, types: string, { endsCut = false } = {}) {
  const filters = new MessageFilters();
  let arrived = '';
  const deliver = (frames: Buffer): boolean => {
    forEachFrame(frames, (start, end) => {
      arrived += Object(parseFrame(frames, start, end)).body.type;
    });
    return true;
  };
  const queue = new LinkQueue('n1', 'n2', 1, deliver, undefined, filters);
  const remove = filters.add(filter, () => {});
  for (const [now, type] of [...types].entries())
    queue.offer(encodeFrame(JSON.stringify({ body: { entry: { type: 'nested' }, type } })), now);
  queue.setRule({ ...CLEAR_LINK, drop: endsCut }, types.length);
  return { ...remove(types.length), arrived };
}

it('a filter stops a rare type from its very first message', () => {
  const result = sendThrough({ action: 'lose', type: { nth: 3, fallbackAt: 99 } }, 'ababXabX');
  expect(result).toEqual({ arrived: 'ababab', lost: 2, held: 0 });
});

it('a filter that sees too few types falls back to one of the current traffic', () => {
  expect(sendThrough({ action: 'lose', type: { nth: 3, fallbackAt: 2 } }, 'abababab').arrived).toBe('ababbb');
});

it('held messages arrive when the filter is removed, but do not cross a partition', () => {
  const filter = { action: 'hold', type: 'a' } as const;
  expect(sendThrough(filter, 'abab')).toEqual({ arrived: 'bbaa', lost: 0, held: 2 });
  expect(sendThrough(filter, 'abab', { endsCut: true }).arrived).toBe('bb');
});

it('a filter loses the messages that it has no room to hold', () => {
  const result = sendThrough({ action: 'hold', type: 'a' }, 'a'.repeat(HELD_MESSAGES_MAX + 1));
  expect(result).toMatchObject({ held: HELD_MESSAGES_MAX, lost: 1 });
});
