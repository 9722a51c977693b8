/**
 * Flip: one bit in a node's files changes while the node is down. Its checksums must detect this, and it must neither
 * serve the corrupt data nor silently drop it. If the bit was in an obsolete file, the node starts normally.
 */

import { z } from 'zod';
import { requireControl } from '../../world/world.ts';
import { damagedFile } from './machine/damaged-file.ts';
import { defineNodeLossFault } from './node-loss.ts';

/** Each key selects an independent seeded random number. Keys 0 and 1 are reserved for the target. */
const DRAW_KEY = { file: 2, bit: 3 } as const;

/** A random number, which is mapped onto the node's files or a file's bits when the fault begins. */
const uint32Schema = z.number().int().min(0).max(0xffff_ffff);

export const flip = defineNodeLossFault({
  name: 'flip',
  summary: "one bit in a stopped node's files is corrupted; the node must detect the damage, and is then replaced",
  traits: damagedFile.traits,
  variant: damagedFile,
  needs: 'flip',
  draw: (draw, occurrence) => ({ file: draw(occurrence, DRAW_KEY.file), bit: draw(occurrence, DRAW_KEY.bit) }),
  parameters: z.object({ file: uint32Schema, bit: uint32Schema }),
  damage: (world, node, choice, done) => requireControl(world, 'hostDisks').flipBit(node, choice, done),
  showsEffect: (evidence) => evidence.flipped === true,
  description: 'found a flipped bit',
});
