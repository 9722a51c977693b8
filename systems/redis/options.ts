/** The `--set` options of Redis. */

import { type AddressForm, parseAddress, parseUrlList, requireUnsetWithUrl } from '../address.ts';
import type { Node } from '../define/system.ts';

export const options = {
  /** How many replicas must confirm each write, with the command WAIT. */
  wait: 0,
  /** Sets min-replicas-to-write. */
  'min-replicas': 0,
  /** Auto: always if the trial has disk faults, and otherwise Redis's default, everysec. */
  appendfsync: ['auto', 'always', 'everysec', 'no'] as const,
  /** Locks expire after this long; 0 for never. */
  'lock-expiry-ms': 0,
  url: '',
};
export type RedisNode = Node<typeof options>;

const ADDRESS_FORM: AddressForm = {
  example: 'redis://host:6379/0',
  schemes: ['redis', 'rediss'],
  path: /^\d*$/,
  parameters: ['user', 'master', 'cacert', 'cert', 'key'],
};

/** In a list, the database and the parameters need to be written only once. Each of the returned URLs has them all. */
export function urlsGiven({
  url,
  'min-replicas': replicas,
  appendfsync = 'auto',
}: RedisNode['options']): string[] | undefined {
  if (url === '') return undefined;
  if (replicas !== 0)
    throw new Error(
      'min-replicas cannot be used with url, because Ordeal does not reconfigure your server: set min-replicas-to-write there',
    );
  requireUnsetWithUrl('appendfsync', appendfsync !== 'auto');
  const urls = parseUrlList(url, ADDRESS_FORM);
  const shared: { [name: string]: string } = {};
  for (const { scheme, path, parameters } of urls.map(parseAddress))
    for (const [name, value] of Object.entries({ scheme, ...(path !== '' && { database: path }), ...parameters })) {
      shared[name] ??= value;
      if (shared[name] !== value) throw new Error(`url: the addresses differ in their ${name}`);
    }
  const { scheme, database = '0', ...parameters } = shared;
  if (scheme === 'redis' && (parameters.cacert || parameters.cert || parameters.key))
    throw new Error('url: certificates need rediss://');
  return urls.map((address) => `${scheme}://${new URL(address).host}/${database}?${new URLSearchParams(parameters)}`);
}
