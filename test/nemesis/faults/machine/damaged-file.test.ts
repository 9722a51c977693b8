import { expect, it } from 'vitest';
import type { ActiveFault, NemesisContext } from '../../../../nemesis/fault.ts';
import { damagedFile } from '../../../../nemesis/faults/machine/damaged-file.ts';
import { LostNodes } from '../../../../nemesis/lost-nodes.ts';
import { draws } from '../../../../runtime/draw.ts';
import { nodeNames } from '../../../../trial/spec/spec.ts';
import type { Done } from '../../../../world/world.ts';

it.each([3, 4, 5])('however many flips %i nodes get, only a minority is ever damaged', async (count) => {
  const nodes = nodeNames(count);
  const damaged = new Set<string>();
  const world = {
    nodes,
    view: () => ({ state: 'running' }),
    crashes: { restart() {} },
    fileSystems: { damage: (node: string, _: object, done: Done) => done({ damaged: damaged.add(node).size > 0 }) },
  };
  const context = {
    world,
    operator: { abilities: [], status: () => null },
    lostNodes: new LostNodes(),
  } as unknown as NemesisContext;
  for (let which = 0; which < 30; which++) {
    const asked = damagedFile.draw(draws(1, 'flip'), which, nodes);
    const active = await new Promise<ActiveFault | null>((done) => damagedFile.begin(context, asked, done));
    await new Promise((done) => active!.heal(done));
  }
  expect(damaged.size).toBe(Math.ceil(count / 2) - 1);
});
