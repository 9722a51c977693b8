/** Runs a world until its process or thread is ended, after printing the folder of its node. */

import { simulatedShells } from './shell-nodes.ts';

const { world, act, runUntil, folderOf } = await simulatedShells({
  n1: ['sleep 999999 & echo ready; while sleep 1; do echo; done'],
});
await act((done) => world.crashes.restart('n1', done));
console.log(folderOf('n1'));
await runUntil(() => false);
