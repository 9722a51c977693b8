/**
 * Draws the boots of a simulated server's machine. A boot lasts until a power cut. Programs seed random numbers from
 * their clocks, so no two machines may look alike. They also trust unsynced files until they see a new boot id, a lower
 * uptime or another boot time, so a power cut must change all three.
 */

import { MS } from '../../../../history/time-units.ts';
import { below, between, draws, shuffle } from '../../../../runtime/draw.ts';
import type { NodeId } from '../../../world.ts';
import type { TracerBoot } from '../../programs/tracer.ts';

export interface Boot extends TracerBoot {
  /** How many boots the machine has had before. */
  readonly number: number;
  /** How long the machine takes to start the node's programs. */
  readonly startDelayNs: number;
}

interface BootPlan {
  readonly seed: number;
  readonly nodes: readonly NodeId[];
}

const KEY = { id: 0, uptime: 1, delay: 2 };
const FIRST_UPTIME_MS = [1_200_000, 86_400_000] as const;
const UPTIME_AFTER_CUT_MS = [300_000, 600_000] as const;
/** The boot time is given in whole seconds, and programs allow for its rounding. */
const UPTIME_FALL_MS_MIN = 3000;
const UPTIME_MS_MIN = 10_000;
/** Each machine starts in the first half of its own slot, so no two start in the same millisecond. */
const START_SLOT_NS = 3 * MS;

/** Without `cut`, this is the boot with which the trial begins. */
export function drawBoot(
  { seed, nodes }: BootPlan,
  node: NodeId,
  cut?: { readonly ended: Boot; readonly atNs: number },
): Boot {
  const draw = draws(seed, `simulator.boot ${node}`);
  const number = cut === undefined ? 0 : cut.ended.number + 1;
  const slot = shuffle(draws(seed, 'simulator.start-order'), 0, nodes).indexOf(node);
  const drawn = draw(KEY.uptime, number);
  return {
    number,
    id: 1 + draw(KEY.id, number),
    uptimeOriginMs:
      cut === undefined ? between(drawn, ...FIRST_UPTIME_MS) : chooseOriginAfterCut(drawn, cut.ended, cut.atNs),
    startDelayNs: slot * START_SLOT_NS + below(draw(KEY.delay, number), START_SLOT_NS / 2),
  };
}

/**
 * Power cuts can follow each other much faster than a real machine boots. So the new uptime is some minutes, which
 * leaves room for it to fall at each of about a hundred such cuts.
 */
function chooseOriginAfterCut(drawn: number, ended: Boot, atNs: number): number {
  const nowMs = Math.floor(atNs / MS);
  const drawnMs = between(drawn, ...UPTIME_AFTER_CUT_MS);
  const highestMs = ended.uptimeOriginMs + nowMs - UPTIME_FALL_MS_MIN;
  return (highestMs < UPTIME_MS_MIN ? drawnMs : Math.min(drawnMs, highestMs)) - nowMs;
}
