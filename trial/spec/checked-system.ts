/** Wraps the functions of a user's system file, so that their results are validated. */

import { isIsolationExpectation, parseExpectation } from '../../checker/expectations.ts';
import { messageOf, WrongResultError } from '../../runtime/user-code/user-results.ts';
import { withCheckedFunctions } from '../../systems/define/checked-functions.ts';
import type { AnySystem } from '../../systems/define/system.ts';
import { InputError } from '../input-error.ts';
import { pickKnownFields } from './file-checks.ts';

/** Validators for the functions that compute a setting from the system's options. A failure is a usage error. */
const SETTING_VALIDATORS = {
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

export function wrapSystem(original: AnySystem): AnySystem {
  const system = withCheckedFunctions(original, Object.keys(pickKnownFields('system', original)));
  return { ...system, ...wrapSettingFunctions(system) };
}

function wrapSettingFunctions(system: AnySystem): object {
  // An option is declared by its default, or by a list of choices that begins with the default.
  const defaults = Object.entries(system.options ?? {}).map(([name, value]) => [name, [value].flat()[0]]);
  const functions = Object.entries(SETTING_VALIDATORS).flatMap(([name, check]) => {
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
