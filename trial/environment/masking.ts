/**
 * Masks the values of inherited environment variables in logs, events, messages and failure reasons before they are
 * stored, because a node may print or send a secret.
 */

import type { Json } from '../../history/operation.ts';
import type { Reason } from '../../history/reasons/reason.ts';
import { findSecretsInValues, MASK } from '../../runtime/secrets.ts';
import type { SystemObserver } from '../../systems/running-system.ts';
import { inheritedVariables } from '../../world/environment.ts';
import { isPossibleSecretName, isSafeToDisclose } from './variable-safety.ts';

/** A possible secret is masked only from this length on. Masking shorter values would garble ordinary text. */
const LENGTH_MIN = 6;
/** A value this long, such as a webhook's address, does not occur by chance. */
const UNMISTAKABLE_LENGTH = 16;

interface MaskRule {
  readonly value: string;
  /** The value is masked only in a text that also contains this. Empty if it is masked everywhere. */
  readonly context: string;
}

export class EnvironmentMask {
  #rules: readonly MaskRule[] | undefined;

  /** The values that must not be shown in this text, the longest first. */
  listValuesToMask(text: string): string[] {
    this.#rules ??= buildMaskRules();
    return this.#rules.filter(({ context }) => text.includes(context)).map(({ value }) => value);
  }

  maskText(text: string): string {
    let masked = text;
    for (const value of this.listValuesToMask(text)) masked = masked.replaceAll(value, MASK);
    return masked;
  }

  maskData<T extends Json>(data: T): T {
    const json = JSON.stringify(data);
    if (json === undefined || this.maskText(json) === json) return data;
    return JSON.parse(json, (_, value) => (typeof value === 'string' ? this.maskText(value) : value));
  }

  maskReason(reason: Reason): Reason {
    return { ...this.maskData(reason), code: reason.code };
  }

  /** Masks what the observer receives. A run without details records only failures, so only those need masking. */
  wrapObserver(observer: SystemObserver, hasDetails: boolean): SystemObserver {
    const failure: SystemObserver['failure'] = (reason, detail) =>
      observer.failure(this.maskReason(reason), this.maskData(detail));
    if (!hasDetails) return { ...observer, failure };
    return {
      ...observer,
      failure,
      logLine: (line) => observer.logLine({ ...line, text: this.maskText(line.text) }),
      nodeEvent: (event) => observer.nodeEvent({ ...event, detail: this.maskData(event.detail) }),
      message: (message) => observer.message({ ...message, detail: this.maskData(message.detail) }),
    };
  }
}

/**
 * Sorts the longest values first. A short value whose variable's name suggests no secret is masked only in texts that
 * also contain that name.
 */
function buildMaskRules(): MaskRule[] {
  const possibleSecrets = Object.entries(inheritedVariables())
    .filter(([name, value]) => value.length >= LENGTH_MIN && !value.startsWith('/') && !isSafeToDisclose(name, value))
    .map(([name, value]) => ({
      value,
      context: isPossibleSecretName(name) || value.length >= UNMISTAKABLE_LENGTH ? '' : name,
    }));
  const secrets = findSecretsInValues(process.env).map((value) => ({ value, context: '' }));
  return [...secrets, ...possibleSecrets]
    .flatMap(({ value, context }) => listEncodings(value).map((form) => ({ value: form, context })))
    .sort((a, b) => b.value.length - a.value.length);
}

/** The forms in which a value can appear: verbatim, escaped in a JSON message, or split over lines of a log. */
function listEncodings(value: string): string[] {
  const lines = value.split('\n').filter((line) => line.length >= LENGTH_MIN);
  return [...new Set([value, JSON.stringify(value).slice(1, -1), ...lines])];
}
