/** Bundles of version 0.4.0 with large values and with datagrams, and that version's planted bugs. */

import { expect, it } from 'vitest';
import { acceptSpec } from '../../../service/accept-spec.ts';
import { testOpening } from '../stored-format.ts';
import { FORMAT } from './commands.ts';

testOpening(FORMAT);

it('a request may still name its planted bugs', () => {
  const bugs = [
    'stale-reply-counted',
    'reply-term-ignored',
    'duplicate-vote-counted',
    'first-heartbeat-late',
    'unsynced-restart',
  ];
  expect(acceptSpec({ system: 'raft', world: 'simulator', schedule: [], bugs }).bugs).toEqual(bugs);
});
