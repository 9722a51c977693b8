import { expect, it } from 'vitest';
import { maskSecrets } from '../../../runtime/secrets/mask.ts';
import { withSecretOptions } from '../../../systems/define/secret-options.ts';
import type { AnySystem } from '../../../systems/define/system.ts';
import type { TrialSystem } from '../../../systems/running-system.ts';

it.each([
  ['urls', 'Kx7-listed', { urls: ['redis://ann:Kx7-listed@db.invalid'] }],
  ['urlsGiven', 'Qw4-derived', { urlsGiven: () => ['redis://ann:Qw4-derived@db.invalid'] }],
])('a password in %s is masked everywhere, once the system starts', async (_, password, system) => {
  const adapted = { start: async () => {} } as unknown as TrialSystem;
  const args = [{}, {}] as unknown as Parameters<TrialSystem['start']>;
  expect(maskSecrets(`refused ${password}`)).toContain(password);
  await withSecretOptions(adapted, system as unknown as AnySystem).start(...args);
  expect(maskSecrets(`refused ${password}`)).toBe('refused ***');
});
