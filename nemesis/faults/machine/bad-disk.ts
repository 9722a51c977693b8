/**
 * The disk fault for nodes that are external programs: syncs are slow or stall, writes or syncs fail, or the disk is
 * full. A node may exit after an error. The fault counts only if it hit at least one call.
 */

import { z } from 'zod';
import { below, between } from '../../../seed/draw.ts';
import {
  causesDiskErrors,
  type DiskCounts,
  type Done,
  type FileSystemFault,
  requireControl,
} from '../../../world/world.ts';
import { type Fault, type FaultEffect, toFaultEffect } from '../../fault.ts';
import { drawTarget, mapConcurrently, resolveTargets, targetSchema } from '../../targets/targets.ts';
import { NO_TRAITS } from '../../traits.ts';

/** Each key selects an independent seeded random number. Keys 0 and 1 are reserved for the target. */
const DRAW_KEY = { kindOffset: 2, delay: 3 } as const;

const KINDS = ['slow', 'full', 'sync-error', 'write-error'] as const;
const DESCRIPTIONS = {
  stalled: 'stalled',
  full: 'full',
  'sync-error': 'fails syncs (EIO)',
  'write-error': 'fails writes (EIO)',
} as const;

const schema = targetSchema.extend({
  kind: z.enum([...KINDS, 'stalled']),
  delayMs: z.number().int().min(1).max(5000).default(100),
});

export const badDisk: Fault = {
  name: 'disk',
  summary: 'syncs take 5 to 300 ms longer, writes or syncs fail with EIO, or the disk is full',
  traits: { ...NO_TRAITS, files: 'failing', targeting: 'one-node' },
  needs: ['files', 'kill'],
  uses: 'mount',
  paramsSchema: schema,
  stallParams: { kind: 'stalled' },
  draw: (draw, occurrence, nodes) => ({
    ...drawTarget(draw, occurrence, nodes, ['one', 'one', 'minority', 'leader', 'majority']),
    // Failing writes come first: they also reach a store that never syncs, or that preallocates its files. Later
    // occurrences cycle through the kinds, from an offset that is drawn once.
    kind:
      occurrence === 0
        ? 'write-error'
        : (KINDS[(occurrence + below(draw(0, DRAW_KEY.kindOffset), 4)) % KINDS.length] as string),
    delayMs: between(draw(occurrence, DRAW_KEY.delay), 5, 300),
  }),
  begin(context, params, done) {
    const { kind, delayMs, ...target } = schema.parse(params);
    const nodes = resolveTargets(context, target);
    if (nodes.length === 0) return done(null);
    const { world, lostNodes } = context;
    const setAll = (fault: FileSystemFault, then: Done<DiskCounts[]>): void =>
      mapConcurrently(nodes, (node, set) => requireControl(world, 'fileSystems').setFault(node, fault, set), then);
    const heal = (before: readonly DiskCounts[], onHealed: Done<FaultEffect>): void =>
      setAll({ kind: 'none' }, (after) => {
        const counter = causesDiskErrors(kind) ? 'refused' : 'slowed';
        const hits = after.map((counts, index) => counts[counter] - (before[index]?.[counter] ?? 0));
        const noEffect = hits.some((count) => count > 0) ? null : "no write or sync in the nodes' directories met it";
        const stopped = nodes.filter((node) => world.view(node).state === 'exited');
        // After a disk error, a store may rightly refuse writes until an operator restarts it.
        const failed = nodes.filter((_, index) => causesDiskErrors(kind) && hits[index] !== 0);
        mapConcurrently(failed, requireControl(world, 'crashes').kill, () =>
          lostNodes.restart(world, failed, (restarted) =>
            onHealed(toFaultEffect({ [counter]: hits, stopped, restarted, noEffect })),
          ),
        );
      });
    setAll({ kind, delayMs }, (before) =>
      done({
        targets: nodes,
        summary: `disk of ${nodes.join(', ')} ${kind === 'slow' ? `${delayMs} ms slower` : DESCRIPTIONS[kind]}`,
        evidence: before,
        heal: (onHealed) => heal(before, onHealed),
      }),
    );
  },
};
