import { describe, expect, it } from 'vitest';
import { HELD_CHARS_MAX, Inbox } from '../../../systems/maelstrom/inbox.ts';

function startInbox() {
  const inbox = new Inbox();
  const heard: string[] = [];
  inbox.writeLine = (line) => heard.push(line) > 0;
  return { inbox, heard };
}

describe("a Maelstrom node's inbox", () => {
  it("holds peers' messages until the greeting is answered, in their order, and lets others pass", () => {
    const { inbox, heard } = startInbox();
    inbox.put('first', true);
    inbox.put('init', false);
    inbox.put('second', true);
    expect(heard).toEqual(['init']);
    inbox.onHandshakeDone();
    inbox.put('third', true);
    expect(heard).toEqual(['init', 'first', 'second', 'third']);
  });

  it('loses what exceeds its limit', () => {
    const { inbox, heard } = startInbox();
    const half = 'x'.repeat(HELD_CHARS_MAX / 2);
    expect([half, half, 'more'].map((line) => inbox.put(line, true))).toEqual([true, true, false]);
    inbox.onHandshakeDone();
    expect(heard.length).toBe(2);
  });

  it('does not starve a node that asks a peer before it answers the greeting', () => {
    const { inbox, heard } = startInbox();
    const timers: (() => void)[] = [];
    inbox.onSendToPeer({
      after(_, act) {
        timers.push(act);
        return () => {};
      },
    });
    inbox.put('answer', true);
    expect(heard).toEqual([]);
    for (const act of timers) act();
    expect({ heard, isReady: inbox.isReady }).toEqual({ heard: ['answer'], isReady: false });
  });
});
