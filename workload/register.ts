/**
 * Reads, writes and compare-and-set on registers. Every written value is unique within its key, so a value that is read
 * names the operation that wrote it.
 */

import type { Json } from '../history/operation.ts';
import { type BuiltInWorkload, DEFAULT_TRAITS } from './traits.ts';

const READ_PERCENT = 50;
const WRITE_PERCENT = 30;

export const register = {
  name: 'register',
  summary: 'reads, unique writes, compare-and-set and deletes on short-lived registers',
  model: 'cas-register',
  // A client must have these. Compare-and-set and delete are optional, and are skipped if it lacks them.
  needs: ['read', 'write'],
  // Registers are quick to check, even with long histories and many clients. `next` draws no deletes: in a trial with
  // deletes, run.ts turns `deletePercent` of the changes on every other key into deletes.
  traits: {
    ...DEFAULT_TRAITS,
    isRegister: true,
    takesShapes: true,
    allowsManyClients: true,
    deletePercent: 25,
    writeOnceFunction: 'write',
  },
  next(turn) {
    const key = turn.key();
    const drawn = turn.draw(100);
    if (drawn < READ_PERCENT) return { f: 'read', key };
    const value = turn.unique(key);
    if (drawn < READ_PERCENT + WRITE_PERCENT) return { f: 'write', key, value };
    // Expect the last value that any client saw, which has a fair chance of matching.
    return { f: 'cas', key, value: [turn.seen(key), value] };
  },
  /** The register's value after a successful operation, which `turn.seen(key)` then returns. */
  sees({ f, value }, result) {
    if (f === 'read') return result;
    return f === 'cas' ? ((value as readonly Json[])[1] ?? null) : value;
  },
  // The final reads, after all faults are healed.
  last: (keys) => keys.map((key) => ({ f: 'read', key })),
} satisfies BuiltInWorkload;
