/**
 * Flip: one bit in a node's files changes while the node is down. Its checksums must detect this, and it must neither
 * serve the corrupt data nor silently drop it. If the bit was in an obsolete file, the node starts normally.
 */

import { z } from 'zod';
import { requireControl } from '../../world/world.ts';
import { defineNodeLossFault } from './node-loss.ts';

const draw32 = z.number().int().min(0).max(0xffff_ffff);

export const flip = defineNodeLossFault({
  name: 'flip',
  summary: "one bit in a stopped node's files is corrupted; the node must detect the damage, and is then replaced",
  needs: 'flip',
  draw: (draw, occurrence) => ({ file: draw(occurrence, 2), bit: draw(occurrence, 3) }),
  parameters: z.object({ file: draw32, bit: draw32 }),
  damage: (world, node, choice, done) => requireControl(world, 'hostDisks').flipBit(node, choice, done),
  proves: (evidence) => evidence.flipped === true,
  description: 'found a flipped bit',
});
