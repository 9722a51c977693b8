/**
 * Masks in I/O events the secrets that are masked in logs. Each byte becomes one "*", so that positions stay right. The
 * bytes of a connection or a file are searched as one text, because a secret may be split over several calls.
 */

import type { IoEvent, TransferEvent, WriteEvent } from '../../history/io-events.ts';
import { groupBy } from '../../history/lists.ts';
import { listByteForms } from '../../reports/log/io-text.ts';
import { listKnownSecrets, locateSecretsByPattern, maskSecrets } from '../../runtime/secrets.ts';
import { EnvironmentMask } from '../environment/masking.ts';

// biome-ignore lint/suspicious/noControlCharactersInRegex: they are what is looked for
const CONTROL_BYTES = /[\u0000-\u001f]+/g;

export function maskIoEvents(events: readonly IoEvent[]): IoEvent[] {
  const environment = new EnvironmentMask();
  const maskedBytes = new Map<IoEvent, string>();
  const withBytes = events.filter((event) => 'bytes' in event);
  for (const stream of groupBy(withBytes, nameStream).values()) {
    const masked = maskBytes(stream.map(({ bytes }) => bytes).join(''), environment);
    let start = 0;
    for (const event of stream) {
      maskedBytes.set(event, masked.toString('latin1', start, start + event.bytes.length));
      start += event.bytes.length;
    }
  }
  return events.map((event) => ({
    ...event,
    ...('bytes' in event && { bytes: maskedBytes.get(event) ?? '' }),
    ...('file' in event && { file: environment.maskText(maskSecrets(event.file)) }),
  }));
}

const nameStream = (event: TransferEvent | WriteEvent): string =>
  `${event.node} ${event.kind} ${event.kind === 'write' ? event.file : event.connection}`;

function maskBytes(bytes: string, environment: EnvironmentMask): Buffer {
  const masked = Buffer.from(bytes, 'latin1');
  for (const secret of [...listKnownSecrets(), ...environment.listValuesToMask(bytes)].flatMap(listByteForms))
    for (let start = bytes.indexOf(secret); start >= 0; start = bytes.indexOf(secret, start + 1))
      masked.fill('*', start, start + secret.length);
  // The patterns end a secret at white space. In a binary protocol, they would run on into the next fields.
  const text = bytes.replace(CONTROL_BYTES, ({ length }) => '\n'.repeat(length));
  for (const [start, end] of locateSecretsByPattern(text)) masked.fill('*', start, end);
  return masked;
}
