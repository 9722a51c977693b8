/** All faults by name, in the order in which the documentation lists them. */

import { chase } from './chase.ts';
import { clock } from './clock.ts';
import { compact } from './compact.ts';
import { disk } from './disk.ts';
import type { Fault } from './fault.ts';
import { flip } from './flip.ts';
import { kill } from './kill.ts';
import { lossy } from './lossy-links.ts';
import { badDisk } from './machine/bad-disk.ts';
import { lateRequest, lostReply } from './machine/client-links.ts';
import { damagedFile } from './machine/damaged-file.ts';
import { hostedPower, power } from './machine/power.ts';
import { wallClock } from './machine/wall-clock.ts';
import { membership } from './membership.ts';
import { partition } from './partition.ts';
import { pause } from './pause.ts';
import { slow } from './slow-links.ts';
import { transfer } from './transfer.ts';
import { wipe } from './wipe.ts';

/** The faults that run both in the simulator and on processes. */
export const FAULTS: ReadonlyMap<string, Fault> = new Map(
  [partition, kill, pause, clock, slow, lossy, disk, membership, transfer, compact, wipe, flip, chase].map((fault) => [
    fault.name,
    fault,
  ]),
);

/** Each takes the place of the fault with the same name, in a world that has what it needs. */
export const VARIANTS: readonly Fault[] = [wallClock, badDisk, damagedFile, hostedPower];

export const BUILT_IN_FAULTS: ReadonlyMap<string, Fault> = new Map(
  [...FAULTS.values(), power, lateRequest, lostReply].map((fault) => [fault.name, fault]),
);
