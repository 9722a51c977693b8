/** Turns the operations of a proof into labelled bars, each with a note on its part in the anomaly. */

import { diagnoseAnomaly } from '../../../diagnosis/diagnose.ts';
import { isReadOnlyOperation, isSetWrite } from '../../../history/declarations/questions.ts';
import type { Operation } from '../../../history/operation.ts';
import type { Mark } from '../../static-timeline/timeline.ts';
import { findDescription, formatClient, formatValue, letterOf, truncateMiddle } from '../../wording.ts';
import { formatCoreLabel, isCulprit, selectShownCore } from '../core/selection.ts';
import type { SentenceContext } from '../sentence/context.ts';

export interface LaneMark extends Mark {
  readonly lane: string;
}

const LABEL_CHARACTERS_MAX = 48;

export function listOperationMarks(context: SentenceContext): LaneMark[] {
  const { data, anomaly, offendingCall } = context;
  const hasCore = anomaly.core.length > 0;
  const operations = offendingCall ? [offendingCall] : selectShownCore(data, anomaly).operations;
  return operations.map((operation, position): LaneMark => {
    const { index, node, process, invokedAt: from, completedAt, outcome } = operation;
    const isAnonymous = data.notation?.anonymous === true;
    // Each bar needs a lane, which its place in the file can name if no client does.
    const client = isAnonymous
      ? (data.placeOf?.(index) ?? `call ${letterOf(position)}`)
      : formatClient(operation, data.notation);
    const description = findDescription(anomaly, operation);
    const part = offendingCall ? 'broke the rule' : describePart(context, operation);
    return {
      operation,
      from,
      ...(hasCore && { letter: letterOf(position) }),
      lane: node ?? data.notation?.clients?.[process] ?? client,
      to: outcome === 'info' ? null : completedAt,
      label:
        description === undefined
          ? formatCoreLabel(operation, operations)
          : truncateMiddle(description, LABEL_CHARACTERS_MAX),
      note: [node !== null && !isAnonymous && client, part].filter(Boolean).join(', '),
      isWrong: offendingCall !== undefined || isCulprit(anomaly, index),
    };
  });
}

function describePart(context: SentenceContext, { index, f, outcome }: Operation): string {
  const { data, anomaly } = context;
  if (outcome !== 'ok') return outcome === 'fail' ? 'failed' : 'outcome unknown';
  const { loss, fate, witnesses } = diagnoseAnomaly(data, anomaly);
  if (index === loss?.write.index) return 'acknowledged, then lost';
  // The label of a long set cannot show what is missing.
  const missed = fate === 'not-spread' ? witnesses?.contradicted : loss?.write;
  if (index === witnesses?.impossible.index && missed && isSetWrite(missed))
    return `lacks ${formatValue(missed.value)}`;
  const { read, other, onlyInRead, onlyInOther } = anomaly.facts;
  if (onlyInRead !== undefined && index === read) return `has ${onlyInRead}, lacks ${onlyInOther}`;
  if (onlyInRead !== undefined && index === other) return `has ${onlyInOther}, lacks ${onlyInRead}`;
  if (isCulprit(anomaly, index)) return 'impossible answer';
  if (anomaly.shape === 'lease-held-twice') return 'holds the lease';
  return index === witnesses?.contradicted?.index && !isReadOnlyOperation({ f }) ? 'acknowledged' : '';
}
