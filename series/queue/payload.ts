/**
 * Encodes the offers, jobs and results that travel through the Redis queue, as deflated JSON in base64. Whatever comes
 * out of Redis is untrusted: it is limited in size, and validated before use.
 */

import { deflateRawSync, inflateRawSync } from 'node:zlib';
import type { z } from 'zod';
import { SITE_CHARACTERS_MAX, SITES_MAX } from '../../nemesis/crash-sites/counts.ts';

/** A job names each crash site twice, with its counts and its first seed. JSON may escape every character. */
const SITE_BYTES_MAX = 4 * SITE_CHARACTERS_MAX + 300;

export const BYTES_MAX = { offer: 1_000_000, job: 10_000 + SITES_MAX * SITE_BYTES_MAX, result: 64_000_000 } as const;
type PayloadKind = keyof typeof BYTES_MAX;

/**
 * Drops a bundle (a trial's whole record) that would make its result too large. The violation still counts without it.
 */
export function dropIfTooLarge(bundle: string | undefined): string | undefined {
  return (bundle?.length ?? 0) < 0.9 * BYTES_MAX.result ? bundle : undefined;
}

/** Compressed, because results stay in Redis until their run ends. */
export function encodePayload(kind: PayloadKind, value: unknown): string {
  const bytes = Buffer.from(JSON.stringify(value));
  if (bytes.length > BYTES_MAX[kind]) throw new Error(`the ${kind} is larger than ${BYTES_MAX[kind]} bytes`);
  return deflateRawSync(bytes).toString('base64');
}

export function decodePayload<T>(kind: PayloadKind, text: unknown, schema: z.ZodType<T>): T {
  let value: unknown;
  try {
    const bytes = inflateRawSync(Buffer.from(String(text), 'base64'), { maxOutputLength: BYTES_MAX[kind] });
    value = JSON.parse(bytes.toString());
  } catch {
    throw new Error(`the ${kind} is damaged, or larger than ${BYTES_MAX[kind]} bytes`);
  }
  const parsed = schema.safeParse(value);
  if (parsed.success) return parsed.data;
  const [issue] = parsed.error.issues;
  throw new Error(`the ${kind} is not valid: ${[...(issue?.path ?? []), issue?.message].join(': ').slice(0, 300)}`);
}
