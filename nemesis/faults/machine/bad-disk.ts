/**
 * Disk, for any program: syncs are slow, writes or syncs fail, or the disk is full. A node may stop rather than go on.
 */

import { z } from 'zod';
import { below, between } from '../../../seed/draw.ts';
import { type DiskCounts, type Done, type FileSystemFault, requireControl } from '../../../world/world.ts';
import { type Fault, type FaultEffect, faultEffect } from '../../fault.ts';
import { drawTarget, forEachOf, resolveTargets, targetSchema } from '../../targets/targets.ts';

const KINDS = ['slow', 'full', 'sync-error', 'write-error'] as const;
const ERRORS = { full: 'full', 'sync-error': 'fails syncs (EIO)', 'write-error': 'fails writes (EIO)' } as const;

const schema = targetSchema.extend({ kind: z.enum(KINDS), delayMs: z.number().int().min(1).max(5000).default(100) });

export const badDisk: Fault = {
  name: 'disk',
  summary: 'syncs take 5 to 300 ms longer, writes or syncs fail with EIO, or the disk is full',
  needs: ['files', 'kill'],
  uses: 'mount',
  asked: schema,
  draw: (draw, which, nodes) => ({
    ...drawTarget(draw, which, nodes, ['one', 'one', 'minority', 'leader', 'majority']),
    // Failing writes come first: they also reach a store that never syncs, or that preallocates its files.
    kind: which === 0 ? 'write-error' : (KINDS[(which + below(draw(0, 2), 4)) % KINDS.length] as string),
    delayMs: between(draw(which, 3), 5, 300),
  }),
  begin(context, asked, done) {
    const { kind, delayMs, ...target } = schema.parse(asked);
    const nodes = resolveTargets(context, target);
    if (nodes.length === 0) return done(null);
    const { world, lostNodes } = context;
    const setAll = (trouble: FileSystemFault, then: Done<DiskCounts[]>): void =>
      forEachOf(nodes, (node, set) => requireControl(world, 'fileSystems').setFault(node, trouble, set), then);
    const heal = (before: readonly DiskCounts[], healed: Done<FaultEffect>): void =>
      setAll({ kind: 'none' }, (after) => {
        const counter = kind === 'slow' ? 'slowed' : 'refused';
        const hits = after.map((counts, at) => counts[counter] - (before[at]?.[counter] ?? 0));
        const noEffect = hits.some((count) => count > 0) ? null : "no write or sync in the nodes' directories met it";
        const stopped = nodes.filter((node) => world.view(node).state === 'exited');
        // After a disk error, a store may rightly refuse writes until an operator restarts it.
        const failed = nodes.filter((_, at) => kind !== 'slow' && hits[at] !== 0);
        forEachOf(failed, requireControl(world, 'crashes').kill, () =>
          lostNodes.restart(world, failed, (restarted) =>
            healed(faultEffect({ [counter]: hits, stopped, restarted, noEffect })),
          ),
        );
      });
    setAll({ kind, delayMs }, (before) =>
      done({
        targets: nodes,
        summary: `disk of ${nodes.join(', ')} ${kind === 'slow' ? `${delayMs} ms slower` : ERRORS[kind]}`,
        evidence: before,
        heal: (healed) => heal(before, healed),
      }),
    );
  },
};
