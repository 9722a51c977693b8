/** Every built-in model gives a history the same verdict, in whichever of the usual forms it is written. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { checkFiles } from '../../../checker/files/check-files.ts';
import type { FileCheckOptions } from '../../../checker/files/checked-file.ts';
import { OFFERED_MODELS } from '../../../checker/models/registry.ts';
import { isCollection } from '../../../checker/models/traits.ts';
import { replaceInAnswer, replaceInArgument } from '../../../history/declarations/keys-and-values.ts';
import { isSetWrite, isTransaction, storesValue } from '../../../history/declarations/questions.ts';
import { FUNCTIONS } from '../../../history/formats/dialect/vocabulary.ts';
import { formatEdn } from '../../../history/formats/writers/edn-text.ts';
import { isRecord, type Json, type Operation } from '../../../history/operation.ts';
import { scratchDirectory } from '../../history/scratch.ts';
import { seriesLength } from '../../series-length.ts';
import { type ClientMove, type ModelSubject, playMoves, SUBJECTS } from '../played-histories.ts';

const RUNS = { numRuns: seriesLength({ suite: 4, nightly: 40 }) };
const drawnMoves = fc.array(fc.constantFrom<ClientMove>('change', 'look', 'look', 'forget', 'stale'), { maxLength: 8 });
/** A correct history, one with empty answers, and one with a stale answer. */
const EXAMPLES: [ClientMove[]][] = [[['look', 'change', 'look']], [['forget', 'look']], [['change', 'look', 'stale']]];

const toJson = (history: readonly Operation[]): string =>
  history
    .map(({ process, f, key, value, result, invokedAt, completedAt, node }) =>
      JSON.stringify({ client: process, op: f, key, value, result, start: invokedAt, end: completedAt, node }),
    )
    .join('\n');

function toKeywords(json: Json): Json {
  if (typeof json === 'string') return `:${json}`;
  if (!isRecord(json)) return Array.isArray(json) ? json.map(toKeywords) : json;
  return Object.fromEntries(Object.entries(json).map(([name, part]) => [`:${name}`, toKeywords(part)]));
}

/** Jepsen's events, in which every text is a keyword. */
const toEdn = (history: readonly Operation[]): string =>
  history
    .flatMap(({ process, f, key, value, result, invokedAt, completedAt, node }) => [
      { process, type: 'invoke', f, key, value, time: invokedAt, node },
      { process, type: 'ok', f, key, value: result ?? value, time: Number(completedAt), node },
    ])
    .sort((a, b) => a.time - b.time)
    .map(({ node, ...event }) => `${formatEdn(toKeywords(event)).slice(0, -1)}, :node "${node}"}`)
    .join('\n');

const rename = (history: readonly Operation[], nameOf: (f: string) => string | undefined): Operation[] =>
  history.map((operation) => ({ ...operation, f: nameOf(operation.f) ?? operation.f }));
const OTHER_NAMES: { readonly [f: string]: string } = { read: 'get', get: 'read', write: 'put', put: 'write' };
const findSynonym = (f: string) => [...FUNCTIONS].find(([word, name]) => name === f && word !== f)?.[0];

/** The keys k and l become 9 and 10, whose order as texts is the other way round. */
function withIntegerKeys(operation: Operation): Operation {
  const key = (name: string) => (name.charCodeAt(0) - 'b'.charCodeAt(0)) as unknown as string;
  return {
    ...operation,
    key: operation.key === null ? null : key(operation.key),
    value: replaceInArgument(operation, { key }),
    result: replaceInAnswer(operation, operation.result, { key }),
  };
}

const withNullForNothing = (operation: Operation): Operation =>
  Array.isArray(operation.result) && operation.result.length === 0 ? { ...operation, result: null } : operation;

/** Each form gives the files of one run. */
const FORMS: { readonly [form: string]: (history: readonly Operation[]) => string[] } = {
  'get for read and put for write, or the reverse': (history) => [toJson(rename(history, (f) => OTHER_NAMES[f]))],
  'other synonyms': (history) => [toJson(rename(history, findSynonym))],
  keywords: (history) => [toEdn(history)],
  'integer keys': (history) => [toJson(history.map(withIntegerKeys))],
  'null for nothing': (history) => [toJson(history.map(withNullForNothing))],
  'a file for each client': (history) => [...Map.groupBy(history, ({ process }) => process).values()].map(toJson),
  'a file for each function': (history) => [...Map.groupBy(history, ({ f }) => f).values()].map(toJson),
};

async function checkTexts(texts: readonly string[], options: FileCheckOptions): Promise<string> {
  const folder = scratchDirectory();
  const paths = texts.map((text, at) => {
    writeFileSync(join(folder, `${at}.log`), `${text}\n`);
    return join(folder, `${at}.log`);
  });
  const results: string[] = [];
  for await (const { outcome, error } of checkFiles(paths, { ...options, join: paths.length > 1 }))
    results.push(error ?? outcome);
  return results.join();
}

describe.each(OFFERED_MODELS)('the model $name', ({ name, traits, acceptedOptions }) => {
  const subject = SUBJECTS[name] as ModelSubject;
  const options = { model: name, ...subject.options };

  it('gives the same verdict in every form', async () => {
    const property = fc.property(drawnMoves, async (moves) => {
      const history = playMoves(subject, moves);
      const outcome = await checkTexts([toJson(history)], options);
      expect(outcome).toMatch(/^(?:pass|violation|unknown|vacuous)$/);
      for (const [form, write] of Object.entries(FORMS))
        expect({ form, outcome: await checkTexts(write(history), options) }).toEqual({ form, outcome });
    });
    await fc.assert(property, { ...RUNS, examples: EXAMPLES, endOnFailure: true });
  });

  it('or one with the same operations is found without its name, in every form', async () => {
    const history = playMoves(subject, ['look', 'change', 'look']);
    // A lock's operations are those of a lease, but it may not be acquired twice.
    const outcome = acceptedOptions?.includes('holdMs') ? 'violation' : 'pass';
    for (const [form, write] of Object.entries(FORMS))
      expect({ form, outcome: await checkTexts(write(history), {}) }).toEqual({ form, outcome });
  });

  const [first, ...rest] = playMoves(subject, ['look', 'change', 'look']) as [Operation, ...Operation[]];
  const holdsWhatWasStored = traits.holds !== 'other' || acceptedOptions?.includes('initial');
  if (holdsWhatWasStored && (storesValue(first) || isSetWrite(first)) && !isTransaction(first))
    it('takes a first write as an initial value', async () => {
      const held = isCollection(traits) ? [first.value] : first.value;
      for (const initial of first.key === null ? [held] : [held, { [first.key]: held }])
        expect(await checkTexts([toJson(rest)], { ...options, initial })).toBe('pass');
      expect(await checkTexts([toJson(rest)], options)).not.toBe('pass');
    });
});
