/** Chooses the I/O events that a report embeds, to show them beside a selected operation. */

import { diagnose } from '../../../diagnosis/diagnose.ts';
import { CLIENT_NODE } from '../../../history/io-events.ts';
import { keepLowestRanked } from '../../../history/lists.ts';
import { endTimeOf } from '../../../history/operation.ts';
import { truncate } from '../../../runtime/text.ts';
import { toIoEntry } from '../../log/io-entries.ts';
import { selectShownCore } from '../core/selection.ts';
import type { TrialData } from '../trial-data.ts';
import type { PageRecord } from './page-data.ts';

const EVENTS_MAX = 2000;
const TEXT_CHARACTERS_MAX = 200;

/** Returns the nodes' events that are nearest to the operations of the proof, and whether those are all. */
export function selectIoEntries(data: TrialData): PageRecord['io'] {
  const { events = [], total = 0 } = data.io ?? {};
  const [anomaly] = diagnose(data).anomalies;
  const proof = anomaly === undefined ? [] : selectShownCore(data, anomaly).operations;
  const times = [anomaly?.at ?? 0, ...proof.flatMap((operation) => [operation.invokedAt, endTimeOf(operation)])];
  const ofNodes = events.filter(({ node }) => node !== CLIENT_NODE);
  const nearest = keepLowestRanked(ofNodes, EVENTS_MAX, ({ at }) =>
    Math.min(...times.map((time) => Math.abs(time - at))),
  );
  const entries = nearest.map((event) => {
    const { at, kind, node } = event;
    const { text } = toIoEntry(event, { showsStacks: false, soughtBytes: [] });
    return { at, kind, node, text: truncate(text, TEXT_CHARACTERS_MAX) };
  });
  return { entries, isComplete: events.length === total && nearest.length === ofNodes.length };
}
