/** Maelstrom's register workload. Its compare-and-set always expects a number. */

import { register } from './register.ts';
import type { BuiltInWorkload } from './traits.ts';

export const linKv = {
  ...register,
  name: 'lin-kv',
  summary: 'register as in Maelstrom: no compare-and-set expects a missing key',
  traits: { ...register.traits, variantOf: register.name },
  // A compare-and-set expects the key's last `seen` value. For a key without one, expect 0 instead of null.
  next: (turn) => register.next({ ...turn, seen: (key) => turn.seen(key) ?? 0 }),
} satisfies BuiltInWorkload;
