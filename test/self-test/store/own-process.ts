/** The machine of a replica that is a program, and runs in a directory that outlasts a kill. */

import { withDataFile } from './data-file.ts';
import { openLog } from './log-files.ts';
import type { Machine } from './machine.ts';
import { Replica } from './replica.ts';
import { thisCase } from './this-case.ts';

export function replicaInOwnProcess(given: Pick<Machine, 'id' | 'nodes' | 'send' | 'infersPauses'>): Replica {
  const log = thisCase.dataFile === null ? openLog() : withDataFile(openLog());
  const replica = new Replica({
    ...given,
    incarnation: log.recovered.length,
    log,
    nowMs: () => performance.now(),
    after: (ms, fire) => void setTimeout(fire, ms),
  });
  process.on('SIGCONT', () => replica.feel('pause'));
  if (thisCase.faults?.includes('clean-stop') ?? true)
    process.on('SIGTERM', () => {
      replica.feel('clean-stop');
      if (replica.hangsWhileClosing()) return;
      log.append({ closed: true });
      process.exit(thisCase.seed % 2);
    });
  return replica;
}
