import { expect, it } from 'vitest';
import { describeMisplacedListeners } from '../../../world/lifecycle/listeners.ts';

const open = (port: number) => ({ port, isLoopback: false });
const local = (port: number) => ({ port, isLoopback: true });

it.each([
  { listeners: [local(80), open(81)], hasOwnHost: true, says: 'only on its loopback' },
  { listeners: [local(80), open(81)], hasOwnHost: false, says: /^$/ },
  { listeners: [local(80), open(80), open(9000)], hasOwnHost: true, says: /^$/ },
  { listeners: [open(6379), open(6379), local(16379)], hasOwnHost: true, says: /6379 and 16379: .* client: 6379 / },
  { listeners: [open(6379), open(81)], hasOwnHost: false, says: /on port 6379$/ },
])('a node that should listen on 80 and 81 is described as "$says"', ({ listeners, hasOwnHost, says }) => {
  expect(describeMisplacedListeners(listeners, [80, 81], hasOwnHost)).toMatch(says);
});
