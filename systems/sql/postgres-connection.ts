/**
 * Connects to PostgreSQL. An address and the PG… variables mean what they mean to psql; a local server ignores the
 * variables.
 */

import type { Client, ClientConfig } from 'pg';
import { type AddressForm, parseAddress, requireValidUrl } from '../address.ts';
import type { Node } from '../define/system.ts';
import { describeWithRemedy, type Remedies } from '../remedy.ts';
import { connectWithTls, parseTlsMode } from './tls.ts';

const ADDRESS_FORM: AddressForm = {
  example: 'postgres://user@host:5432/database',
  schemes: ['postgres', 'postgresql'],
  path: /^[^/@]*$/,
  parameters: [
    'user',
    'host',
    'sslmode',
    'sslrootcert',
    'sslcert',
    'sslkey',
    'options',
    'application_name',
    'connect_timeout',
  ],
  isHostOptional: true,
};
const TLS_MODES = {
  disable: 'disable',
  allow: 'prefer',
  prefer: 'prefer',
  require: 'require',
  'verify-ca': 'verify-ca',
  'verify-full': 'verify-full',
} as const;
const REMEDIES: Remedies = [
  [/password/, 'put the password into PGPASSWORD'],
  [/self.signed|unable to (?:verify|get)/, 'name its authority with ?sslrootcert=FILE'],
];
const CONNECT_TIMEOUT_SECONDS = 10;

export function parsePostgresUrl(text: string): string {
  const url = requireValidUrl(text, ADDRESS_FORM);
  const { host, parameters } = parseAddress(url);
  if (host !== '' && 'host' in parameters) throw new Error('url: the host is given twice');
  parseTlsMode('sslmode', parameters.sslmode ?? 'prefer', TLS_MODES);
  if (!process.env.PGPORT || new URL(url).port !== '' || host === '') return url;
  return Object.assign(new URL(url), { port: process.env.PGPORT }).href;
}

export async function connectToPostgres({
  host,
  port,
  url,
  options,
}: Pick<Node, 'host' | 'port' | 'url' | 'options'>): Promise<Client> {
  // The driver takes whatever is left out or empty from the environment.
  if (options.url === '')
    return open({
      host,
      port,
      user: 'ordeal',
      database: 'postgres',
      ssl: false,
      sslnegotiation: 'postgres',
      options: ' ',
    });
  const { user, path, parameters, ...address } = parseAddress(url);
  const setting = (name: string): string => parameters[name] ?? process.env[`PG${name.toUpperCase()}`] ?? '';
  const config = {
    host: address.host || setting('host'),
    port: Number(new URL(url).port),
    user,
    database: path,
    options: setting('options'),
    application_name: setting('application_name'),
    connectionTimeoutMillis: 1000 * (Number(setting('connect_timeout')) || CONNECT_TIMEOUT_SECONDS),
  };
  const trustsSystem = setting('sslrootcert') === 'system';
  const mode = trustsSystem ? 'verify-full' : parseTlsMode('sslmode', setting('sslmode') || 'prefer', TLS_MODES);
  const files = { ca: trustsSystem ? '' : setting('sslrootcert'), cert: setting('sslcert'), key: setting('sslkey') };
  return connectWithTls(mode, files, (tls) => {
    const identity = tls?.verifyIdentity ? { host: config.host } : { checkServerIdentity: () => undefined };
    return open({ ...config, ssl: tls !== null && { ...tls, ...identity } });
  }).catch((error: Error) => {
    const isPasswordMissing = /password must be a/.test(error.message);
    throw new Error(
      describeWithRemedy(isPasswordMissing ? new Error('the server asks for a password') : error, REMEDIES),
    );
  });
}

async function open(config: ClientConfig): Promise<Client> {
  // Imported lazily, so that other commands and systems do not load the driver.
  const { Client } = await import('pg');
  const client = new Client(config);
  // The next query reports a broken connection.
  client.on('error', () => {});
  await client.connect().catch((error: unknown) => {
    void client.end();
    throw error;
  });
  return client;
}
