/**
 * The nemesis's controls for the in-memory disks of a `SimulatedWorld`: make a disk slow or full, flip a bit, or wipe
 * it. Each passes evidence of its effect to `done`, in a later event.
 */

import { below } from '../../runtime/draw.ts';
import type { BitChoice, Evidence, HostDisks, NodeAction } from '../world.ts';
import type { SimulatedNode } from './node.ts';
import type { SimulatorState } from './state.ts';
import { digestOfData, EVENT } from './trace.ts';

export function createDiskFaults(state: SimulatorState): HostDisks {
  return {
    set: (id, fault, done) => {
      const node = state.node(id);
      node.diskFault = fault;
      // Operations started on a slow disk still finish late, and later ones queue behind them.
      state.conditions.noteNodeChange(node.index, Math.max(state.now, node.incarnation?.diskFreeAt ?? 0));
      state.traceEvent(EVENT.disk, node.index, digestOfData(fault), fault.disk);
      state.after(0, () => done({ disk: node.diskFault.disk, bytes: node.files.totalBytes }));
    },
    /** Afterwards, the node may halt with `corrupt` without failing the trial. */
    flipBit: (id, choice, done) => {
      const node = state.node(id);
      const evidence = node.up ? { flipped: false, state: node.state } : flipChosenBit(state, node, choice);
      state.after(0, () => done(evidence));
    },
  };
}

export function createWipeAction(state: SimulatorState): NodeAction {
  return (id, done) => {
    const node = state.node(id);
    const bytes = node.files.totalBytes;
    const isDown = !node.up;
    if (isDown) {
      node.files.wipe();
      node.diskDamage = 'its disk was wiped';
      state.traceEvent(EVENT.wiped, node.index, bytes, '');
    }
    state.after(0, () => done(isDown ? { wiped: true, bytes } : { wiped: false, state: node.state }));
  };
}

function flipChosenBit(state: SimulatorState, node: SimulatedNode, choice: BitChoice): Evidence {
  const { files } = node;
  const names = files.list().filter((name) => files.lengths(name).length > 0);
  if (names.length === 0) return { flipped: false, state: 'its disk is empty' };
  // Both fields of `choice` are seeded random numbers, which `below` reduces to an index.
  const file = names[below(choice.file, names.length)] as string;
  const bitIndex = below(choice.bit, files.lengths(file).length * 8);
  const offset = Math.floor(bitIndex / 8);
  const before = files.bytesOf(file)[offset] as number;
  files.flipBit(file, bitIndex);
  node.diskDamage = 'bits on its disk were flipped';
  state.traceEvent(EVENT.disk, node.index, bitIndex, `flipped bit ${bitIndex} of ${file}`);
  return { flipped: true, file, offset, bit: bitIndex & 7, before, after: files.bytesOf(file)[offset] as number };
}
