/**
 * Clients acquire and release locks. Two holders at once, or a fencing token that does not increase, is a violation. A
 * client that does not know whether it got the lock releases it anyway, under the same owner name.
 */

import { type BuiltInWorkload, DEFAULT_TRAITS } from './traits.ts';

export const lock = {
  name: 'lock',
  summary: 'locks that are acquired and released, each time with a higher fencing token',
  model: 'fenced-lock',
  needs: ['acquire', 'release'],
  traits: { ...DEFAULT_TRAITS, expiry: 'never' },
  next({ client, draw, key: drawKey, previous }) {
    const value = `client ${client}`;
    const key = previous?.operation.key ?? null;
    if (previous?.operation.f === 'acquire' && key !== null) {
      // Sometimes release after a refusal: an earlier request may have taken effect late, leaving this client holding
      // the lock.
      const refused = previous.answer.outcome === 'fail' || previous.answer.result === false;
      if (!refused || draw(4) === 0) return { f: 'release', key, value };
    }
    return { f: 'acquire', key: drawKey(), value };
  },
} satisfies BuiltInWorkload;

export const lockOrLease = {
  ...lock,
  name: 'lock-or-lease',
  summary: 'like lock, but unknown if an expiry could explain the violation; hunts take it if no hold time is stated',
  model: 'lock-or-lease',
  traits: { ...DEFAULT_TRAITS, expiry: 'unknown' },
} satisfies BuiltInWorkload;
