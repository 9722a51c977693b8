/** Says how a node crashed: by which signal or error, and where in its own code. Its raw output stays out of that. */

import type { Anomaly } from '../../../checker/verdict.ts';
import { dropSignalHandler, selectOwnFrames } from '../../../diagnosis/io/own-frames.ts';
import { listFailingNodes } from '../../../diagnosis/record.ts';
import { findFailingFrame } from '../../../history/crashes/digest.ts';
import type { Reason } from '../../../history/reasons/reason.ts';
import { MS } from '../../../history/time-units.ts';
import { truncate } from '../../../runtime/text.ts';
import { formatPlace, shortenFunction } from '../../log/stack-text.ts';
import { capitalize, truncateMiddle } from '../../wording.ts';
import type { TrialData } from '../trial-data.ts';

/** A node's shell or supervisor exits this soon after the process that crashed. */
const EXIT_DELAY_NS_MAX = 100 * MS;

const MESSAGE_CHARACTERS_MAX = 120;
const OUTPUT_CHARACTERS_MAX = 600;

/** Only the sentences of these reasons quote a program's output. */
const findExit = ({ facts: { codedReason } }: Anomaly): Reason | undefined =>
  codedReason?.code === 'program-exited' || codedReason?.code === 'node-exited' ? codedReason : undefined;

/** Such as "n1 crashed with SIGABRT in mslab_alloc (mempool.c:71)". Null unless a node's process has exited. */
export function describeExit(anomaly: Anomaly, io?: TrialData['io']): string | null {
  const { node, name, fault, message, place, frame } = findExit(anomaly)?.data ?? {};
  if (node === undefined) return null;
  const printedPlace = place ?? String(frame ?? '').replace(' | ', ' in ');
  return [
    `${node} crashed with ${String(name).replace(/^signal /, '')}`,
    fault ? ` (${fault})` : '',
    describeNativePlace(io, anomaly) ?? (printedPlace && ` at ${truncate(String(printedPlace), 120)}`),
    message ? `: “${truncate(String(message), MESSAGE_CHARACTERS_MAX)}”` : '',
  ].join('');
}

/** The program and its last lines, for below the headline. Empty for other anomalies. */
export function quoteExit({ trial }: TrialData, anomaly: Anomaly): string {
  const text = findExit(anomaly)?.text.replace(/[.\s]+$/, '');
  return text === undefined ? '' : `${capitalize(truncate(text, OUTPUT_CHARACTERS_MAX), trial.nodes)}.`;
}

function describeNativePlace(io: TrialData['io'], anomaly: Anomaly): string | null {
  const { at } = anomaly;
  const node = listFailingNodes(anomaly).at(-1);
  const ends = io?.nativeStacks?.crashes.filter(
    (end) => end.node === node && Math.abs(end.at - at) <= EXIT_DELAY_NS_MAX,
  );
  const end = ends?.findLast(({ signal }) => signal !== undefined) ?? ends?.at(-1);
  const frames = selectOwnFrames(dropSignalHandler(end?.stack ?? []));
  const frame = frames[findFailingFrame(frames.map((one) => ({ name: shortenFunction(one) })))];
  if (!frame?.function) return null;
  const place = formatPlace({ ...frame, file: frame.file.replace(/^.*\//, '') });
  return ` in ${truncate(shortenFunction(frame), 80)} (${truncateMiddle(place, 80)})`;
}
