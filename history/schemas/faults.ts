/**
 * The details of a fault that code outside the fault's own file may read. Each fault has only some of these fields, and
 * may store others.
 */

import { z } from 'zod';
import { someOf } from './fields.ts';

const names = z.array(z.string());

/** A fault's `paramsSchema` says which of these it takes, and what they mean. */
export const faultParamsSchema = someOf({
  /** Whom it hits, such as "leader". A fault on links nests this and `order`. */
  target: z.union([z.string(), z.object({ target: z.string(), order: names })]),
  /** The nodes, in the order in which it chooses among them. */
  order: names,
  /** The role, or pair of roles, that it targets. */
  aim: z.string(),
  /** Only a custom fault has it. */
  seed: z.number(),
  // Crashes.
  holdNs: z.number(),
  tearSeed: z.number().nullable(),
  point: z.record(z.string(), z.json()),
  withClients: z.boolean(),
  // Faults on links.
  shape: z.string(),
  mode: z.string(),
  reopen: z.record(z.string(), z.json()),
  links: z.array(z.object({ from: z.string(), to: z.string() })),
  parameters: z.record(z.string(), z.number()),
  // Faults on one type of message.
  action: z.string(),
  type: z.string(),
  nth: z.number(),
  afterElection: z.boolean(),
  delayNs: z.number(),
  // Chases.
  hops: z.array(z.json()),
  lookNs: z.number(),
  // An operator's requests.
  size: z.number(),
  via: z.string(),
  to: z.string(),
  hurried: z.boolean(),
  // Wall clocks.
  pattern: z.string(),
  offsetMs: z.number(),
});

/** What the nemesis noted when the fault began. */
export const faultFactsSchema = someOf({
  /** Such as "n3 killed". Missing if the fault found no target. */
  summary: z.string(),
  /** The summary without its details, if it has any. */
  briefSummary: z.string(),
  /** What follows the colon in a name such as "kill:cache". */
  aim: z.string(),
  leaders: names,
  /** The nodes that the fault chose, if these are not all of its targets. */
  chosen: names,
  /** Whether syncs hung before a crash. */
  disksHung: z.boolean(),
  /** The spec's `examineReplicas` added it after the final reads. */
  isFinal: z.boolean(),
  /** When a fault that waited for a crash point struck. The point is null if no node reached it. */
  struckAt: z.number(),
  crashPoint: someOf({
    call: z.string(),
    when: z.string(),
    site: z.string(),
    count: z.number(),
    firstStart: z.boolean(),
    file: z.string(),
    peer: z.string(),
    unwritten: names,
    unsynced: names,
  })
    .extend({ node: z.string() })
    .nullable(),
});

export const strikeSchema = z.object({
  node: z.string(),
  /** One of the strikes in nemesis/faults/chase/hops.ts. */
  strike: z.string(),
  at: z.number(),
  /** Whether the process's state shows that the strike took effect; null if only link counters could show it. */
  proved: z.boolean().nullable(),
  /** Null while it lasts. */
  endedAt: z.number().nullable().exactOptional(),
  /** The leader's state that the chase waited for, such as "elected". Null if it gave up waiting. */
  moment: z.string().nullable().exactOptional(),
  /** The nodes that a cut left on the leader's side, the leader first. */
  side: names.readonly().exactOptional(),
});

const lostFile = someOf({
  syncs: z.number(),
  syncedAgoMs: z.number().nullable(),
  reordered: z.boolean(),
  syncFailed: z.boolean(),
}).extend({
  path: z.string(),
  bytes: z.number(),
});
const undoneChange = someOf({ to: z.string(), onlyFileSynced: z.boolean() }).extend({
  kind: z.string(),
  path: z.string(),
});

/** What a power cut did to one node. Nodes that use Ordeal's own disk interface have none of this. */
export const powerCutSchema = someOf({
  node: z.string(),
  /** How often the node had written and synced in its directory. */
  writes: z.number(),
  syncs: z.number(),
  /** A file that it wrote outside its directory. */
  elsewhere: z.string(),
  /** The files that it wrote in ways that the simulator does not see. */
  unseen: names,
  /** See world/disk/loss.ts. */
  lost: someOf({ files: z.array(lostFile), undone: z.array(undoneChange), directoryChanges: z.number() }),
});

/** What was observed when the fault began and while it lasted. */
export const faultEvidenceSchema = someOf({
  /** Why it never began. */
  notBegun: z.string(),
  /** Why it does not count. */
  noEffect: z.string(),
  // What a user's hook was seen to do (world/remote/hook-effect.ts).
  observed: z.string(),
  misaimed: z.boolean(),
  unverified: z.boolean(),
  mayHaveHit: names,
  /** Such as "n1>n2". */
  blockedLinks: names,
  /** Whether the store carried out a change of members. */
  accepted: z.boolean(),
  /** An operator's request was meant to fail, and did. That does not show that such requests can work. */
  isUnfulfilled: z.boolean(),
  // Counts of messages.
  dropped: z.number(),
  held: z.number(),
  lost: z.number(),
  firstMessageAt: z.number(),
  struck: z.array(strikeSchema),
  /** A process reports `served`, and a simulated node `serving`. */
  restarted: z.array(someOf({ served: z.boolean(), serving: z.boolean() })),
  /** What came of a clean stop on each node; see `Closing` in world/world.ts. */
  closings: z.array(
    someOf({ node: z.string(), outcome: z.string(), note: z.string(), hasCrashed: z.boolean(), waitedNs: z.number() }),
  ),
  /** Meaningful only for a power cut, like the files that it `spared`. */
  cuts: z.array(powerCutSchema),
  spared: names,
});
