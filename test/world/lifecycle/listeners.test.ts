import { expect, it } from 'vitest';
import { describeMisplacedListeners } from '../../../world/lifecycle/listeners.ts';

const open = (port: number) => ({ port, isHidden: false });
const hidden = (port: number) => ({ port, isHidden: true });

it.each([
  { listeners: [hidden(80), open(81)], says: 'only on its loopback' },
  { listeners: [open(6379), open(6379), hidden(7)], says: 'on port 6379 and 7' },
  { listeners: [hidden(80), open(80), hidden(81)], says: /^$/ },
])('a node that should listen on 80 and 81 is described as "$says"', ({ listeners, says }) => {
  expect(describeMisplacedListeners(listeners, [80, 81])).toMatch(says);
});
