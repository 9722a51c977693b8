/** The machine of a replica that is a program, and runs in a directory that outlasts a kill. */

import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { entriesIn } from './journal.ts';
import type { LogEntry, Machine } from './machine.ts';
import { Replica } from './replica.ts';

export const isSimulatedServer = process.env.HOME === '/ordeal/home';

const LOG = 'log';
/** What a simulated server writes to its directory is part of the trace, so the trial's number goes to its private /tmp. */
const TRIAL_LOG = isSimulatedServer ? '/tmp/trial' : 'trial';

const entriesOf = (file: string) => entriesIn<LogEntry>(existsSync(file) ? readFileSync(file, 'utf8') : '');
const append = (entry: LogEntry) => appendFileSync('trial' in entry ? TRIAL_LOG : LOG, `\n${JSON.stringify(entry)}`);

export function replicaInOwnProcess(given: Pick<Machine, 'id' | 'nodes' | 'send' | 'infersPauses'>): Replica {
  const recovered = existsSync(LOG) ? [TRIAL_LOG, LOG].flatMap(entriesOf) : [];
  const replica = new Replica({
    ...given,
    incarnation: recovered.length,
    log: { recovered, append, sync: (done) => done() },
    nowMs: () => performance.now(),
    after: (ms, fire) => void setTimeout(fire, ms),
  });
  process.on('SIGCONT', () => replica.feel('pause'));
  return replica;
}
