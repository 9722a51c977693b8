/**
 * Keeps passwords out of stored results. A trial's spec (its stored configuration) omits options whose defaults are
 * secret. This wrapper adds them back when the system starts, and has their secrets masked from then on.
 */

import { learnSecrets } from '../../runtime/secrets/mask.ts';
import type { TrialSystem } from '../running-system.ts';
import { findSecretDefaults } from './options.ts';
import type { AnySystem } from './system.ts';

export function withSecretOptions(adapted: TrialSystem, system: AnySystem): TrialSystem {
  const secretOptions = findSecretDefaults(system.options ?? {});
  // The process that wrote the spec may have known more secrets than this one, and so left out more defaults.
  const defaults = Object.fromEntries(
    Object.entries(system.options ?? {}).filter((entry): entry is [string, string] => typeof entry[1] === 'string'),
  );
  const { holdMs } = adapted;
  return {
    ...adapted,
    ...(holdMs && { holdMs: (options) => holdMs({ ...defaults, ...options }) }),
    withOptions: (options) => withSecretOptions(adapted.withOptions?.({ ...defaults, ...options }) ?? adapted, system),
    async start(plan, settings, observer, watchOptions) {
      const options = { ...defaults, ...settings.options };
      learnSecrets(secretOptions);
      learnSecrets(system.urlsGiven?.(options) ?? system.urls ?? []);
      return adapted.start(plan, { ...settings, options }, observer, watchOptions);
    },
  };
}
