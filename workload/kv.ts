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
  // A client must have these. Puts and deletes are optional, and are skipped if it lacks them.
  needs: ['get', 'append'],
  // `next` draws no deletes. In a trial with deletes, run.ts turns this share of the puts and appends on every other
  // key into deletes.
  traits: { ...DEFAULT_TRAITS, deletePercent: 10, writeOnceFunction: 'append' },
  next({ client, count, draw, key: drawKey }) {
    const key = drawKey();
    const drawn = draw(100);
    if (drawn < GET_PERCENT) return { f: 'get', key };
    return { f: drawn < GET_PERCENT + PUT_PERCENT ? 'put' : 'append', key, value: `${client}.${count} ` };
  },
  // The final reads, after all faults are healed.
  last: (keys) => keys.map((key) => ({ f: 'get', key })),
} satisfies BuiltInWorkload;
