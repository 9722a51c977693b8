/** What faults can do to simulated disks. */

import { below } from '../../seed/draw.ts';
import type { BitChoice, Evidence, HostDisks, NodeAction } from '../world.ts';
import type { Core } from './core.ts';
import type { SimulatedNode } from './node.ts';
import { digestOfData, EVENT } from './trace.ts';

export function simulatedDisks(core: Core): HostDisks {
  return {
    set: (id, fault, done) => {
      const node = core.node(id);
      node.diskFault = fault;
      // Operations started on a slow disk still finish late, and later ones queue behind them.
      core.conditions.nodeTouched(node.index, Math.max(core.now, node.life?.diskFreeAt ?? 0));
      core.traced(EVENT.disk, node.index, digestOfData(fault), fault.disk);
      core.after(0, () => done({ disk: node.diskFault.disk, bytes: node.files.totalBytes }));
    },
    /** Afterwards, the node may halt with `corrupt` without failing the trial. */
    flipBit: (id, choice, done) => {
      const node = core.node(id);
      const evidence = node.up ? { flipped: false, state: node.state } : flip(core, node, choice);
      core.after(0, () => done(evidence));
    },
  };
}

export function simulatedWipe(core: Core): NodeAction {
  return (id, done) => {
    const node = core.node(id);
    const bytes = node.files.totalBytes;
    const allowed = !node.up;
    if (allowed) {
      node.files.wipe();
      node.excused = 'its disk was wiped';
      core.traced(EVENT.wiped, node.index, bytes, '');
    }
    core.after(0, () => done(allowed ? { wiped: true, bytes } : { wiped: false, state: node.state }));
  };
}

function flip(core: Core, node: SimulatedNode, choice: BitChoice): Evidence {
  const { files } = node;
  const names = files.list().filter((name) => files.lengths(name).length > 0);
  if (names.length === 0) return { flipped: false, state: 'its disk is empty' };
  const file = names[below(choice.file, names.length)] as string;
  const at = below(choice.bit, files.lengths(file).length * 8);
  const offset = Math.floor(at / 8);
  const before = files.bytesOf(file)[offset] as number;
  files.flipBit(file, at);
  node.excused = 'bits on its disk were flipped';
  core.traced(EVENT.disk, node.index, at, `flipped bit ${at} of ${file}`);
  return { flipped: true, file, offset, bit: at & 7, before, after: files.bytesOf(file)[offset] as number };
}
