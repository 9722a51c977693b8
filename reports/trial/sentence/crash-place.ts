/** Names the function in which a node crashed, from its native stack. */

import type { Anomaly } from '../../../checker/verdict.ts';
import { dropSignalHandler, selectOwnFrames } from '../../../diagnosis/io/own-frames.ts';
import { listFailingNodes } from '../../../diagnosis/record.ts';
import { findFailingFrame } from '../../../history/crashes/digest.ts';
import { MS } from '../../../history/time-units.ts';
import { truncate } from '../../../runtime/text.ts';
import { formatPlace, shortenFunction } from '../../log/stack-text.ts';
import { truncateMiddle } from '../../wording.ts';
import type { TrialData } from '../trial-data.ts';

/** A node's shell or supervisor exits this soon after the process that crashed. */
const EXIT_DELAY_NS_MAX = 100 * MS;

/** One sentence, or none if the anomaly is no crash with a stack. */
export function describeCrashPlace({ io }: TrialData, anomaly: Anomaly): string[] {
  const { shape, at } = anomaly;
  if (shape !== 'crash') return [];
  const node = listFailingNodes(anomaly).at(-1);
  const ends = io?.nativeStacks?.crashes.filter(
    (end) => end.node === node && Math.abs(end.at - at) <= EXIT_DELAY_NS_MAX,
  );
  const end = ends?.findLast(({ signal }) => signal !== undefined) ?? ends?.at(-1);
  const frames = selectOwnFrames(dropSignalHandler(end?.stack ?? []));
  const frame = frames[findFailingFrame(frames.map((one) => ({ name: shortenFunction(one) })))];
  if (!frame?.function) return [];
  return [`It ended in ${truncate(shortenFunction(frame), 80)} (${truncateMiddle(formatPlace(frame), 80)}).`];
}
