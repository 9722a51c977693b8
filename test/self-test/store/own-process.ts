/** The machine of a replica that is a program, and runs in a directory that outlasts a kill. */

import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { entriesIn } from './journal.ts';
import type { LogEntry, Machine } from './machine.ts';
import { Replica } from './replica.ts';

const LOG = 'log';

export function replicaInOwnProcess(given: Pick<Machine, 'id' | 'nodes' | 'send' | 'infersPauses'>): Replica {
  const recovered = entriesIn<LogEntry>(existsSync(LOG) ? readFileSync(LOG, 'utf8') : '');
  const replica = new Replica({
    ...given,
    incarnation: recovered.length,
    log: { recovered, append: (entry) => appendFileSync(LOG, `\n${JSON.stringify(entry)}`), sync: (done) => done() },
    nowMs: () => performance.now(),
    after: (ms, fire) => void setTimeout(fire, ms),
  });
  process.on('SIGCONT', () => replica.feel('pause'));
  return replica;
}
