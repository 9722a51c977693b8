/**
 * Keeps passwords out of stored results. A trial's spec (its stored configuration) omits options whose defaults are
 * secret. This wrapper adds them back when the system starts, and masks all known secrets in log lines, node events and
 * errors.
 */

import type { Json } from '../../history/operation.ts';
import { ReasonError } from '../../history/reasons/reason.ts';
import { learnSecrets, maskSecrets } from '../../runtime/secrets.ts';
import type { SystemObserver, TrialSystem } from '../running-system.ts';
import { findSecretDefaults } from './options.ts';
import type { AnySystem } from './system.ts';

export function withHiddenSecrets(adapted: TrialSystem, system: AnySystem): TrialSystem {
  const secretOptions = findSecretDefaults(system.options ?? {});
  return {
    ...adapted,
    withOptions: (options) =>
      withHiddenSecrets(adapted.withOptions?.({ ...secretOptions, ...options }) ?? adapted, system),
    async start(plan, settings, observer, watchOptions) {
      const options = { ...secretOptions, ...settings.options };
      for (const values of [process.env, secretOptions, system.urlsGiven?.(options) ?? system.urls ?? []])
        learnSecrets(values);
      try {
        return await adapted.start(plan, { ...settings, options }, createMaskingObserver(observer), watchOptions);
      } catch (error) {
        if (error instanceof ReasonError) throw new ReasonError(maskSecretsInJson(error.reason));
        if (error instanceof Error) Reflect.set(error, 'message', maskSecrets(error.message));
        throw error;
      }
    },
  };
}

function createMaskingObserver(observer: SystemObserver): SystemObserver {
  return {
    ...observer,
    logLine: (line) => observer.logLine({ ...line, text: maskSecrets(line.text) }),
    nodeEvent: (event) => observer.nodeEvent({ ...event, detail: maskSecretsInJson(event.detail) }),
    failure: (reason, detail) => observer.failure(maskSecretsInJson(reason), maskSecretsInJson(detail)),
  };
}

function maskSecretsInJson<T extends Json>(data: T): T {
  return JSON.parse(JSON.stringify(data), (_, value) => (typeof value === 'string' ? maskSecrets(value) : value));
}
