import { inflateRawSync } from 'node:zlib';
import type { Operation } from '../../history/operation.ts';
import { unpackOperations } from '../../reports/trial/page-data/columns.ts';
import type { PageRecord } from '../../reports/trial/page-data/page-data.ts';

/** The data embedded for the page's script. */
export function decodeEmbeddedData(page: string): { readonly record: PageRecord; readonly operations: Operation[] } {
  const inflated = (id: string): Uint8Array => {
    const start = page.indexOf('>', page.indexOf(`id="${id}"`)) + 1;
    return new Uint8Array(inflateRawSync(Buffer.from(page.slice(start, page.indexOf('<', start)), 'base64')));
  };
  const record = JSON.parse(new TextDecoder().decode(inflated('page-record'))) as PageRecord;
  return { record, operations: unpackOperations(inflated('page-operations')) };
}
