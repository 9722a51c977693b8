/**
 * Decodes the trial's data, which the report embeds in two elements as deflated base64: JSON and the packed operations.
 */

import { unpackOperations } from '../trial/page-data/columns.ts';
import type { PageData } from '../trial/page-data/page-data.ts';

/** Throws if the page was truncated or altered. */
export async function decodePage(): Promise<PageData> {
  const [record, operations] = await Promise.all([inflateElement('page-record'), inflateElement('page-operations')]);
  return {
    ...(JSON.parse(new TextDecoder().decode(record)) as Omit<PageData, 'operations'>),
    operations: unpackOperations(operations),
  };
}

async function inflateElement(id: string): Promise<Uint8Array> {
  const text = document.getElementById(id)?.textContent ?? '';
  const raw = atob(text.trim());
  const packed = new Uint8Array(raw.length);
  for (let i = 0; i < raw.length; i++) packed[i] = raw.charCodeAt(i);
  const stream = new Blob([packed]).stream().pipeThrough(new DecompressionStream('deflate-raw'));
  return new Uint8Array(await new Response(stream).arrayBuffer());
}
