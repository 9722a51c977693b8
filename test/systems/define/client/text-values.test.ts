import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import type { Json } from '../../../../history/operation.ts';
import { check, record } from '../../../../index.ts';
import { TextValues } from '../../../../systems/define/client/text-values.ts';
import { UserConnection } from '../../../../systems/define/client/user-client.ts';
import { createTrialClock } from '../../../../world/processes/trial-clock.ts';

/** Each call has a connection of its own, and gets this body as plain text. Returns the recorded result. */
function storeWith(...operations: string[]) {
  const texts = new TextValues(new Set(operations));
  return (f: string, value: Json, body: string): Promise<Json> => {
    const connect = async () => ({ [f]: () => new Response(body) });
    const connection = new UserConnection(createTrialClock(process.hrtime()), 'n1', connect, () => {}, { texts });
    return new Promise((resolve) => connection.invoke({ f, key: 'k', value }, 1e11, ({ result }) => resolve(result)));
  };
}

const texts = fc.constantFrom('0.2 ', '7', '1.50', '1e999', 'true', 'null', '[1]', '{"a":1}', '"a"', 'word', '');
const encodings = fc.constantFrom<(value: Json) => string>(String, JSON.stringify);

it('texts and numbers come back as they were written, from a store of plain text or of JSON', () =>
  fc.assert(
    fc.property(fc.oneof(fc.array(texts), fc.array(fc.integer())), encodings, async (values, encode) => {
      const call = storeWith();
      for (const value of values) {
        await call('write', value, '');
        expect(await call('read', null, encode(value))).toBe(value);
      }
    }),
  ));

it('appended digits stay text', () =>
  fc.assert(
    fc.property(fc.array(fc.constantFrom('0.2 ', '1', '23')), encodings, async (pieces, encode) => {
      const call = storeWith();
      let whole = '';
      for (const piece of pieces) {
        whole += piece;
        expect(await call('append', piece, encode(whole))).toEqual(whole);
        expect(await call('get', null, encode(whole))).toEqual(whole);
      }
    }),
  ));

it('offsets, tokens and lengths stay numbers beside texts', async () => {
  expect(await storeWith('poll')('append', '1', '1')).toBe(1);
  expect(await storeWith()('acquire', '1', '1')).toBe(1);
  expect(await storeWith()('append', 'abc', '3')).toBe(3);
});

it('a recorded client reads the text that another wrote', async () => {
  const writer = record({ write: async (_key: string, _text: string) => {} });
  const reader = record({ read: async (_key: string) => new Response('12') });
  await writer.write('a', '12');
  await reader.read('a');
  expect((await check([writer, reader])).outcome).toBe('pass');
});
