/**
 * The text of an identity, as corpus entries store it and as ids hash it: "linearizability: no-order cas read", or
 * "crash: SyntaxError at log.js | load [stackDigest 5e0c]". It must not change, and nothing is decided on it.
 */

import { CRASH_DIGESTS } from '../../history/crashes/digest-names.ts';
import type { Identity } from './identity.ts';

export const formatIdentity = (identity: Identity): string =>
  formatWithoutDigests(identity) + formatDigests(identity).join('');

export const formatWithoutDigests = ({ check, kind, operations = [] }: Identity): string =>
  `${check}: ${[kind, ...operations].join(' ')}`;

/** The most telling digest comes last. */
export const formatDigests = ({ digests = {} }: Identity): string[] =>
  CRASH_DIGESTS.flatMap((name) => (digests[name] === undefined ? [] : ` [${name} ${digests[name].toString(16)}]`));

const DIGEST = new RegExp(String.raw` \[(${CRASH_DIGESTS.join('|')}) ([\da-f]+)\]`, 'g');

/** Reads a symptom of a corpus entry. */
export function parseIdentity(stored: string): Identity {
  const [check = '', ...rest] = stored.replace(DIGEST, '').split(': ');
  const kind = rest.join(': ');
  const digests = [...stored.matchAll(DIGEST)].map(([, name, hex = '']) => [name, Number.parseInt(hex, 16)]);
  if (digests.length > 0) return { check, kind, digests: Object.fromEntries(digests) };
  const [first, ...operations] = kind.split(' ');
  return first === 'no-order' ? { check, kind: first, operations } : { check, kind };
}
