/**
 * Sends SIGKILL to the service, a trial, a worker or a node at random moments. All rounds share one results database.
 * Exits with code 1 if anything is lost, left behind or unreadable (see test/service/killing.ts).
 *
 *   node bench/service/kills.ts [rounds] [seed]
 */

import { rmSync } from 'node:fs';
import { killRepeatedly } from '../../test/service/killing.ts';
import { createScratchFolder } from '../../test/service/running.ts';

/** The longest delay between queueing a job and the kill. */
const KILL_DELAY_MS_MAX = 4000;

const rounds = Number(process.argv[2] ?? 50);
const seed = Number(process.argv[3] ?? 1);
const directory = createScratchFolder();
try {
  const kills = await killRepeatedly(directory, rounds, seed, KILL_DELAY_MS_MAX, (line) => console.log(line));
  for (const victim of new Set(kills.map((kill) => kill.victim))) {
    const killsOfVictim = kills.filter((kill) => kill.victim === victim);
    const downtimeMs = Math.max(...killsOfVictim.map(({ goneMs }) => goneMs));
    console.log(
      `${victim}: killed ${killsOfVictim.length} times${victim === 'service' ? `, serving again after ${downtimeMs} ms at most` : ''}`,
    );
  }
} finally {
  rmSync(directory, { recursive: true, force: true });
}
