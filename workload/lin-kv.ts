/** Maelstrom's register workload. Its compare-and-set always expects a number. */

import { register } from './register.ts';
import type { BuiltInWorkload } from './traits.ts';

export const linKv = {
  ...register,
  name: 'lin-kv',
  summary: 'register as in Maelstrom: no compare-and-set expects a missing key',
  traits: { ...register.traits, variantOf: register.name },
  next: (turn) => register.next({ ...turn, seen: (key) => turn.seen(key) ?? 0 }),
} satisfies BuiltInWorkload;
