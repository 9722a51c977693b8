/** Gives a system the secrets that its spec leaves out, and masks them in what its nodes report. */

import type { Json } from '../../history/operation.ts';
import { ReasonError } from '../../history/reasons/reason.ts';
import { learnSecrets, maskSecrets } from '../../runtime/secrets.ts';
import type { SystemObserver, TrialSystem } from '../running-system.ts';
import { secretDefaults } from './options.ts';
import type { AnySystem } from './system.ts';

export function hidingSecrets(adapted: TrialSystem, system: AnySystem): TrialSystem {
  const hidden = secretDefaults(system.options ?? {});
  return {
    ...adapted,
    given: (options) => hidingSecrets(adapted.given?.({ ...hidden, ...options }) ?? adapted, system),
    async start(plan, settings, observer, watching) {
      const options = { ...hidden, ...settings.options };
      for (const values of [process.env, hidden, system.urlsGiven?.(options) ?? system.urls ?? []])
        learnSecrets(values);
      try {
        return await adapted.start(plan, { ...settings, options }, masking(observer), watching);
      } catch (error) {
        if (error instanceof ReasonError) throw new ReasonError(masked(error.reason));
        if (error instanceof Error) Reflect.set(error, 'message', maskSecrets(error.message));
        throw error;
      }
    },
  };
}

function masking(observer: SystemObserver): SystemObserver {
  return {
    ...observer,
    logLine: (line) => observer.logLine({ ...line, text: maskSecrets(line.text) }),
    nodeEvent: (event) => observer.nodeEvent({ ...event, detail: masked(event.detail) }),
    failure: (reason, detail) => observer.failure(masked(reason), masked(detail)),
  };
}

function masked<T extends Json>(data: T): T {
  return JSON.parse(JSON.stringify(data), (_, value) => (typeof value === 'string' ? maskSecrets(value) : value));
}
