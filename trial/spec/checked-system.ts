/** Checks what the functions of a user's system return. A wrong setting is a usage error. */

import { isIsolationExpectation, parseExpectation } from '../../checker/expectations.ts';
import { messageOf, WrongResultError } from '../../runtime/user-code/user-results.ts';
import { withCheckedFunctions } from '../../systems/define/checked-functions.ts';
import type { AnySystem } from '../../systems/define/system.ts';
import { InputError } from '../input-error.ts';
import { fieldsOf } from './file-checks.ts';

/** These are called with the options, before a trial starts. */
const SETTINGS = {
  urlsGiven(urls: unknown) {
    if (urls === undefined || (Array.isArray(urls) && urls.length > 0)) return urls;
    throw new WrongResultError(urls, 'a list of URLs, or undefined');
  },
  isolation(name: unknown) {
    const level = typeof name === 'string' ? parseExpectation(name) : undefined;
    if (name === undefined || (level !== undefined && isIsolationExpectation(level))) return level;
    throw new WrongResultError(name, "an isolation level such as 'serializable'");
  },
  failoverMs(time: unknown) {
    if (Number.isFinite(Number(time)) && Number(time) >= 0) return time;
    throw new WrongResultError(time, 'a number of milliseconds');
  },
};

export function checkedSystem(written: AnySystem): AnySystem {
  const system = withCheckedFunctions(written, Object.keys(fieldsOf('system', written)));
  return { ...system, ...withUsageErrors(system) };
}

function withUsageErrors(system: AnySystem): object {
  const defaults = Object.entries(system.options ?? {}).map(([name, value]) => [name, [value].flat()[0]]);
  const functions = Object.entries(SETTINGS).flatMap(([name, check]) => {
    const setting: unknown = Reflect.get(system, name);
    if (typeof setting !== 'function') return [];
    const call = (options: object): unknown => {
      try {
        return check(setting({ ...Object.fromEntries(defaults), ...options }));
      } catch (error) {
        throw new InputError(`${name} of the system "${system.name}" failed: ${messageOf(error)}`);
      }
    };
    return [[name, call]];
  });
  return Object.fromEntries(functions);
}
