/** Wipe: a node loses its disk. It may have voted and acknowledged, so it can't come back under its name. */

import { z } from 'zod';
import { requireControl } from '../../world/world.ts';
import { BUILT_IN_TRAITS } from '../traits.ts';
import { defineNodeLossFault } from './node-loss.ts';

export const wipe = defineNodeLossFault({
  name: 'wipe',
  summary: 'a node loses its disk, and is replaced by a new member or left out',
  traits: BUILT_IN_TRAITS.wipe,
  needs: 'wipe',
  draw: () => ({}),
  parameters: z.object({}),
  damage: (world, node, _nothing, done) => requireControl(world, 'wipe')(node, done),
  showsEffect: (evidence) => evidence.wiped === true,
  description: 'lost its disk',
});
