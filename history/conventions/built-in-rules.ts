/**
 * The one entry to this folder, which rewrites other tools' histories for the built-in models: synonyms, status words,
 * reply objects and the conventions of workloads. A user's model gets none of that.
 */

import { OperationColumns } from '../columns.ts';
import type { RawHistory } from '../formats/file-history.ts';
import type { ValueRules } from '../formats/value-rules.ts';
import { CallRewriter } from './call-rewriter.ts';
import { resolveDataFields } from './data-fields.ts';
import { adoptRangeFields } from './range-fields.ts';
import { ReplyObjects } from './reply-objects.ts';
import { resolveEchoes } from './required-answers.ts';
import { weighShape } from './weigh-shape.ts';
import { applyConventions } from './workloads/conventions.ts';
import { expandDrains } from './workloads/drains.ts';
import { convertKafkaToLog, isKafka } from './workloads/kafka.ts';
import { requireNoKeysInText } from './workloads/keys-in-text.ts';

export interface RunRules extends ValueRules {
  /** Takes all files of a run together: that of a client that only reads does not show its workload. */
  finishRun(run: RawHistory, expect: readonly string[]): RawHistory;
}

export const createBuiltInRules = (model: string): RunRules => ({
  weighShape,
  createCallReader: (builder) => new CallRewriter(builder),
  createReplyDetector: (fields) => new ReplyObjects(fields),
  adoptFields: adoptRangeFields,
  finishRun(run, expect) {
    requireNoKeysInText(run);
    const notes = [...resolveEchoes(run, model), ...applyConventions(run, /^auto$|\bset\b/.test(model))];
    const mayBeKv = (model === 'auto' || model === 'kv') && expect.every((level) => level === 'linearizable');
    const resolved = resolveDataFields(run, mayBeKv);
    const history = { ...resolved, notes: [...notes, ...resolved.notes] };
    const convert = isKafka(history) ? convertKafkaToLog : run.functions.has('drain') ? expandDrains : null;
    const converted = convert?.({ ...history, operations: history.operations.objects });
    return converted ? { ...history, ...converted, operations: OperationColumns.of(converted.operations) } : history;
  },
});
