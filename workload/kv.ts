/**
 * Gets, puts and appends on short-lived keys. Every value is unique, and an append returns the whole new value. Each
 * result therefore lists, in order, every append since the last put, so a lost or duplicated append shows at once.
 */

import { type BuiltInWorkload, DEFAULT_TRAITS } from './traits.ts';

const GET_PERCENT = 35;
/** Kept low, because a put hides all earlier appends. */
const PUT_PERCENT = 10;

export const kv = {
  name: 'kv',
  summary: 'gets, puts and appends of unique values, and deletes, on short-lived keys',
  model: 'kv',
  needs: ['get', 'append'],
  traits: { ...DEFAULT_TRAITS, deletePercent: 10 },
  next({ client, count, draw, key: drawKey }) {
    const key = drawKey();
    const drawn = draw(100);
    if (drawn < GET_PERCENT) return { f: 'get', key };
    return { f: drawn < GET_PERCENT + PUT_PERCENT ? 'put' : 'append', key, value: `${client}.${count} ` };
  },
  last: (keys) => keys.map((key) => ({ f: 'get', key })),
} satisfies BuiltInWorkload;
