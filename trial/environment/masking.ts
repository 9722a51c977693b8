/** Keeps inherited secrets out of the record, even if a node prints or sends them. */

import type { Json } from '../../history/operation.ts';
import type { Reason } from '../../history/reasons/reason.ts';
import { MASK, secretsAmong } from '../../runtime/secrets.ts';
import type { SystemObserver } from '../../systems/running-system.ts';
import { inheritedVariables } from '../../world/environment.ts';
import { isPlain, maybeSecretName } from './variables.ts';

/** For values that only may be secrets. Masking shorter ones would garble ordinary text. */
const LENGTH_MIN = 6;
/** A value this long, such as a webhook's address, does not occur by chance. */
const UNMISTAKABLE_LENGTH = 16;

export class EnvironmentMask {
  #known: readonly (readonly [value: string, name: string])[] | undefined;

  inText(text: string): string {
    this.#known ??= valuesToMask();
    let masked = text;
    for (const [value, name] of this.#known) if (text.includes(name)) masked = masked.replaceAll(value, MASK);
    return masked;
  }

  inData<T extends Json>(data: T): T {
    const json = JSON.stringify(data);
    if (json === undefined || this.inText(json) === json) return data;
    return JSON.parse(json, (_, value) => (typeof value === 'string' ? this.inText(value) : value));
  }

  inReason(reason: Reason): Reason {
    return { ...this.inData(reason), code: reason.code };
  }

  /** Without details, only failures are recorded. */
  inObserver(observer: SystemObserver, hasDetails: boolean): SystemObserver {
    const failure: SystemObserver['failure'] = (reason, detail) =>
      observer.failure(this.inReason(reason), this.inData(detail));
    if (!hasDetails) return { ...observer, failure };
    return {
      ...observer,
      failure,
      logLine: (line) => observer.logLine({ ...line, text: this.inText(line.text) }),
      nodeEvent: (event) => observer.nodeEvent({ ...event, detail: this.inData(event.detail) }),
      message: (message) => observer.message({ ...message, detail: this.inData(message.detail) }),
    };
  }
}

/** Longest first. A short value whose name says nothing is masked only beside that name. */
function valuesToMask(): [value: string, name: string][] {
  const doubtful = Object.entries(inheritedVariables())
    .filter(([name, value]) => value.length >= LENGTH_MIN && !value.startsWith('/') && !isPlain(name, value))
    .map(([name, value]): [string, string] => [
      value,
      maybeSecretName(name) || value.length >= UNMISTAKABLE_LENGTH ? '' : name,
    ]);
  return [...secretsAmong(process.env).map((value): [string, string] => [value, '']), ...doubtful]
    .flatMap(([value, name]) => formsOf(value).map((form): [string, string] => [form, name]))
    .sort(([a], [b]) => b.length - a.length);
}

/** Logs come line by line, and messages as JSON. */
function formsOf(value: string): string[] {
  const lines = value.split('\n').filter((line) => line.length >= LENGTH_MIN);
  return [...new Set([value, JSON.stringify(value).slice(1, -1), ...lines])];
}
