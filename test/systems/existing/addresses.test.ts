import { describe, expect, it } from 'vitest';
import { maskSecrets } from '../../../runtime/secrets/mask.ts';
import { parseAddress } from '../../../systems/address.ts';
import { addSystem, ownSpec } from '../../own-definitions.ts';

const own = addSystem('own', { name: 'own', options: { url: '', dbPassword: '' }, client: () => ({}) }, '.');
const deferParse = (system: string, options: object) => () => ownSpec({ seed: 1, system, options });

describe('a password', () => {
  it.each([
    'postgres://me:hunter2@db/test',
    'postgres://me:12/hunter2@db/test',
    'postgres://me:a@b#c?hunter2@db/test',
    'postgres://me@corp:hunter2@db/test',
    'postgres://db/test?user=me&password=hunter2',
    'postgres://db/test?sslpassword=hunter2',
    'redis://hunter2@db:6379',
    'redis://db:1,redis://:hunter2@db:2',
    'https://hunter2@db/',
    'https://hunter2:@db/',
    'https://db/?api_key=hunter2',
    'nats://hunter2@db',
    'mongodb://me:hunter2@a:1,b:2/test',
    "host=db password = 'my hunter2'",
    'Server=db;Pwd=hunter2;',
    'me:hunter2@tcp(db)/test',
    '{"password": "hunter2"}',
    '--requirepass hunter2',
    'Bearer hunter2hunter2',
  ])('is refused without an echo by every system, and masked in text: %s', (url) => {
    for (const system of ['etcd', 'redis', 'postgres', 'mariadb', own]) {
      expect(deferParse(system, { url })).toThrow('url: an address with a password would be stored');
      expect(deferParse(system, { url })).not.toThrow('hunter2');
    }
    expect(maskSecrets(`cannot reach ${url} now`)).not.toContain('hunter2');
  });

  it('is refused in an option named for it, and with a space in an address', () => {
    expect(deferParse(own, { dbPassword: 'hunter2' })).toThrow('dbPassword: a password would be stored');
    expect(deferParse(own, { url: 'amqp://me:my hunter2@db' })).toThrow('a password would be stored');
  });

  it.each([
    'postgres://db:5432/test?user=a@b',
    'mysql://a@one:1/test,mysql://a@two:2/test',
    'file:///app/node_modules/@scope/index.js',
    'redis:7@sha256:abc',
    'n1@one:1,n2@two:2',
    'granted token=17 bypass=yes (using password: NO)',
  ])('is not seen in %s', (url) => {
    expect(deferParse(own, { url })().options).toMatchObject({ url });
    expect(maskSecrets(url)).toBe(url);
  });
});

it.each([
  ['etcd', { url: '127.0.0.1:2379' }, 'must begin with http:// or https://; write for example http://host1:2379'],
  ['etcd', { url: 'http://db:port' }, 'not a valid address'],
  ['redis', { url: 'redis://db/five' }, 'the part after the host'],
  ['redis', { url: 'redis://a/1,redis://b/2' }, 'differ in their database'],
  ['redis', { url: 'rediss://a,redis://b' }, 'differ in their scheme'],
  ['redis', { url: 'redis://db?cacert=ca.pem' }, 'need rediss://'],
  ['redis', { url: 'redis://db?tls=true' }, 'unknown parameter'],
  ['redis', { url: 'redis://db', 'min-replicas': 2 }, 'min-replicas cannot be used with url'],
  ['postgres', { url: 'postgres://a,b/test' }, 'one host'],
  ['postgres', { url: 'postgres://db/test?sslmode=required' }, 'unknown sslmode'],
  ['mariadb', { url: 'mysql://db' }, 'missing'],
  ['mariadb', { url: 'mysql://db/test?sslmode=require' }, 'available: user, ssl-mode'],
])('%s refuses what it would not honour: %j', (system, options, message) => {
  expect(deferParse(system, options)).toThrow(message);
});

it('an address may leave out its port, and may be IPv6', () => {
  expect(parseAddress('redis://[::1]/5/')).toMatchObject({ host: '::1', port: 6379, path: '5' });
});
