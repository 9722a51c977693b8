/**
 * An image of simulated servers is all that outlasts a crash of every program: the files, what is not yet synced, the
 * clock, the trace's hash and some counters. A new world that loads it depends on nothing else of the old one.
 */

import type { NodeId } from '../../../world.ts';
import type { RefusalLog } from '../../programs/refusals.ts';
import type { IoRecorder } from '../io/recorder.ts';
import type { SavedNode } from '../node/node.ts';
import type { ServerSite, TracerSlot } from '../site.ts';
import type { ServerTimeline } from '../timeline.ts';
import { WRITABLE_FOLDERS } from '../view.ts';
import { type ImageFile, listImageFiles, restoreImageFiles } from './files.ts';

interface SavedSite {
  readonly files: readonly ImageFile[];
  /** The tracer's state, in its own format. */
  readonly tracer: Uint8Array;
  readonly clock: ReturnType<ServerTimeline['save']>;
  readonly slots: readonly TracerSlot[];
  readonly refusals: ReturnType<RefusalLog['save']>;
  readonly connectionCount: number;
  readonly threadedNodes: readonly NodeId[];
}

/** That of a trial without I/O events survives a structured clone. */
export interface WorldImage extends SavedSite {
  readonly nodes: ReadonlyMap<NodeId, SavedNode>;
  readonly io?: IoRecorder | undefined;
}

/** The files of `sealedNodes` get seals (../disk/seals.ts). */
export function saveSite(site: ServerSite, sealedNodes: readonly NodeId[]): SavedSite {
  const { files: view, tracer, clock, slots, refusals, network, threadedNodes } = site;
  const sealedFolders = sealedNodes.map((node) => view.directoryOf(node));
  const files = listImageFiles(view.folder, WRITABLE_FOLDERS, sealedFolders);
  return {
    files,
    tracer: tracer.saveState(files.map(({ path }) => view.folder + path)),
    clock: clock.save(),
    slots: slots.map(({ name, runs }) => ({ name, runs })),
    refusals: refusals.save(),
    connectionCount: network.connectionCount,
    threadedNodes: [...threadedNodes],
  };
}

/** For a site whose nodes do not exist yet. */
export function loadSite(site: ServerSite, saved: SavedSite): void {
  const { folder } = site.files;
  restoreImageFiles(saved.files, folder);
  site.tracer.loadState(
    saved.files.map(({ path }) => folder + path),
    saved.tracer,
  );
  site.clock.load(saved.clock);
  site.slots.push(...saved.slots);
  site.refusals.load(saved.refusals);
  site.network.connectionCount = saved.connectionCount;
  for (const node of saved.threadedNodes) site.threadedNodes.add(node);
}
