/**
 * Keeps secrets out of what Ordeal stores and publishes. A secret is recognised by its place in a text (patterns.ts),
 * by its value, if the environment or a system file holds it (variables.ts), or by its format (private-keys.ts).
 *
 * Nothing is masked inside the simulator: what the agent writes is part of the trace, which must not depend on the
 * secrets that a machine happens to have. Its texts are masked when they are recorded.
 */

import { IS_AGENT } from '../is-agent.ts';
import { locateSecretsByPattern, type TextRange } from './patterns.ts';
import { locatePrivateKeys } from './private-keys.ts';
import { ValueIndex } from './value-index.ts';
import { classifyOtherVariable, findSecretsInVariable } from './variables.ts';

const MASK = '***';
// biome-ignore lint/suspicious/noControlCharactersInRegex: they are what is looked for
const CONTROL_BYTES = /[\u0000-\u001f]+/g;
/** Decisions are made on the codes in these fields, so they stay even if a password is the same word. */
const CODE_FIELD = /^(code|kind|type|violation|shape|invariant|rule|outcome|role|group|loss|f|nodes?)$/;
const CODE = /^[a-z]+([-_ ][a-z]+)*\d?$/;

let index: ValueIndex | undefined;
let hasSecrets = false;
const knownSecrets = new Set<string>();
const seenVariables = new Set<string>();

function getIndex(): ValueIndex {
  if (index === undefined) {
    index = new ValueIndex();
    learnSecrets(process.env);
  }
  return index;
}

/** Remembers the secrets among these named values. The environment is read at first use; pass it to read it again. */
export function learnSecrets(values: object): void {
  if (IS_AGENT) return;
  const known = getIndex();
  for (const [name, value] of Object.entries(values)) {
    if (typeof value !== 'string' || seenVariables.has(`${name}=${value}`)) continue;
    const secrets = findSecretsInVariable(name, value);
    if (secrets.length === 0 && values !== process.env) continue;
    seenVariables.add(`${name}=${value}`);
    for (const secret of secrets.filter((candidate) => !knownSecrets.has(candidate))) {
      knownSecrets.add(secret);
      // A secret URL shares its start with harmless ones.
      known.add(secret, { matchesPieces: !/^\w+:\/\//.test(secret) });
    }
    const where = secrets.length > 0 ? 'nowhere' : classifyOtherVariable(name, value);
    if (where !== 'nowhere')
      known.add(value, { matchesPieces: false, ...(where === 'after-name' && { afterName: name }) });
    hasSecrets ||= secrets.length > 0 || where === 'anywhere';
  }
}

/** Whether any value is to be masked wherever it occurs. If not, costly searches can be skipped. */
export function knowsSecrets(): boolean {
  getIndex();
  return hasSecrets;
}

export const containsKnownSecret = (text: string): boolean =>
  knowsSecrets() && [...knownSecrets].some((secret) => text.includes(secret));

export interface MaskOptions {
  /** Leaves text that merely looks like a password: an example in Ordeal's own message, or bytes of a data file. */
  readonly onlyKnownValues?: boolean;
}

export function maskSecrets(text: string, { onlyKnownValues }: MaskOptions = {}): string {
  if (IS_AGENT || text.length <= MASK.length) return text;
  const ranges = getIndex().locate(text).concat(locatePrivateKeys(text));
  return replaceRanges(text, onlyKnownValues ? ranges : ranges.concat(locateSecretsByPattern(text)), () => MASK);
}

/** For Latin-1 text with one character for each byte. Each byte of a secret becomes "*", so positions stay right. */
export function maskBytes(bytes: string, { onlyKnownValues }: MaskOptions = {}): string {
  // The patterns end a secret at white space. In a binary protocol, they would run on into the next fields.
  const byPattern = onlyKnownValues
    ? []
    : locateSecretsByPattern(bytes.replace(CONTROL_BYTES, ({ length }) => '\n'.repeat(length)));
  return replaceRanges(bytes, getIndex().locate(bytes).concat(byPattern, locatePrivateKeys(bytes)), createStars);
}

/** Like `maskBytes`, but much faster, because it looks for nothing else. */
export const maskPrivateKeyBytes = (bytes: string): string =>
  replaceRanges(bytes, locatePrivateKeys(bytes), createStars);

const createStars = (length: number): string => '*'.repeat(length);

/** Masks the texts in JSON data. Returns the same object if it has no secret. */
export function maskData<T>(data: T, field = ''): T {
  if (typeof data === 'string') {
    const masked = maskSecrets(data);
    return masked === data || (CODE_FIELD.test(field) && CODE.test(data)) ? data : (masked as T);
  }
  if (typeof data !== 'object' || data === null) return data;
  if (Array.isArray(data)) {
    const items = data.map((item) => maskData(item, field));
    return items.every((item, position) => item === data[position]) ? data : (items as T);
  }
  let isChanged = false;
  const entries = Object.entries(data).map(([name, value]) => {
    // A secret may be the key of a map. A mere word is taken for a field's name.
    const entry = [/^[a-z]{1,24}$/i.test(name) ? name : maskSecrets(name), maskData(value, name)];
    isChanged ||= entry[0] !== name || entry[1] !== value;
    return entry;
  });
  return isChanged ? Object.fromEntries(entries) : data;
}

function replaceRanges(text: string, ranges: TextRange[], createMask: (length: number) => string): string {
  const merged: TextRange[] = [];
  for (const [start, end] of ranges.sort((a, b) => a[0] - b[0])) {
    const last = merged.at(-1);
    if (last !== undefined && start <= last[1]) last[1] = Math.max(last[1], end);
    else merged.push([start, end]);
  }
  let masked = '';
  let consumed = 0;
  for (const [start, end] of merged) {
    masked += text.slice(consumed, start) + createMask(end - start);
    consumed = end;
  }
  return masked + text.slice(consumed);
}
