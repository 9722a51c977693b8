import { expect, it } from 'vitest';
import { DefinedNode, type DefinedProtocol } from '../../../../systems/define/hosted/defined-node.ts';
import type { NodeDefinition } from '../../../../systems/define/hosted/node.ts';
import { SimulatedWorld } from '../../../../world/simulator/world.ts';
import { buildFaultFreeOptions, createRecordingObserver, SECOND } from '../../../world/simulator/stub-replica.ts';

it("a kill may lose a user's unsynced write, but no power cut takes back what the next start has read", () => {
  const lengthsAfterKill = new Set<number | undefined>();
  for (let seed = 0; seed < 40; seed++) {
    const lengthsRead: (number | undefined)[] = [];
    const definition: NodeDefinition = {
      name: 'unsynced',
      operations: ['read'],
      start({ disk }) {
        lengthsRead.push(disk.read('log')?.length);
        if (lengthsRead.length === 1) disk.append('log', new Uint8Array(100));
        return { request: () => {} };
      },
    };
    const world = new SimulatedWorld<DefinedProtocol>(
      { ...buildFaultFreeOptions(1, seed), settings: { file: import.meta.filename, options: {} } },
      createRecordingObserver(),
      { createNode: (host, settings) => new DefinedNode(definition, host, 'n1', ['n1'], settings) },
    );
    world.run(SECOND);
    for (const crash of [world.crashes.kill, world.crashes.cutPower]) {
      crash?.('n1', () => {});
      world.crashes.restart('n1', () => {});
      world.run(world.now + SECOND);
    }
    const afterKill = lengthsRead[1];
    expect(lengthsRead).toEqual([undefined, afterKill, afterKill]);
    lengthsAfterKill.add(afterKill);
  }
  expect([...lengthsAfterKill]).toEqual(expect.arrayContaining([undefined, 0, 100]));
});
