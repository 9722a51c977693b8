/**
 * Compares etcd's write throughput in a plain folder and on the FUSE file system with which Ordeal simulates power
 * cuts, in short alternating turns.
 *
 *   node bench/world/mount.ts
 */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { SystemObserver, SystemRun } from '../../systems/running-system.ts';
import { parseSpec } from '../../trial/spec/spec.ts';
import { startSystem } from '../../trial/start-system.ts';

const CLIENTS = 8;
const TURNS = 15;
const TURN_MS = 500;
const ignore = (): void => {};
const observer: SystemObserver = {
  nodeEvent: ignore,
  logLine: ignore,
  message: ignore,
  invariantBroken: ignore,
  failure: console.error,
};

/** Returns a function that writes for one turn, and counts the acknowledged writes. */
function createWriter({ system }: SystemRun): () => Promise<number> {
  const { nodes } = system.world;
  const connections = Array.from({ length: CLIENTS }, (_, client) =>
    system.connect({ client, process: client, home: nodes[client % nodes.length] as string }),
  );
  return async () => {
    const until = performance.now() + TURN_MS;
    let writes = 0;
    const clients = connections.map(async (connection, client) => {
      while (performance.now() < until) {
        const write = { f: 'write', key: `k${client}`, value: writes };
        if (await new Promise((done) => connection.invoke(write, 5e9, ({ outcome }) => done(outcome === 'ok'))))
          writes++;
      }
    });
    await Promise.all(clients);
    return writes;
  };
}

for (const nodes of [1, 3]) {
  const folder = mkdtempSync(join(tmpdir(), 'ordeal-throughput-'));
  // No nemesis runs here: naming the fault only mounts the disks.
  const start = (name: string, faults: string[]) =>
    startSystem(parseSpec({ seed: 1, system: 'etcd', nodes, faults }), join(folder, name), observer);
  const runs = [await start('plain', []), await start('mounted', ['power'])] as const;
  const writePlain = createWriter(runs[0]);
  const writeMounted = createWriter(runs[1]);
  let plainWrites = 0;
  let mountedWrites = 0;
  for (let turn = 0; turn < TURNS; turn++) {
    plainWrites += await writePlain();
    mountedWrites += await writeMounted();
  }
  const rate = (writes: number): number => Math.round((writes * 1000) / (TURNS * TURN_MS));
  console.log(
    `${nodes} of etcd: ${rate(plainWrites)} writes/s plain, ${rate(mountedWrites)} mounted: ${Math.round((100 * mountedWrites) / plainWrites)} %`,
  );
  for (const run of runs) await run.stop();
  rmSync(folder, { recursive: true });
}
