/** Connects to MariaDB or MySQL. An address's parameters are named after the flags of the mysql client. */

import { isIP } from 'node:net';
import type { Connection, ConnectionOptions } from 'mysql2/promise';
import { type AddressForm, parseAddress, requireValidUrl, type ServerAddress } from '../address.ts';
import type { Node } from '../define/system.ts';
import { describeWithRemedy, type Remedies } from '../remedy.ts';
import { connectWithTls, parseTlsMode, type TlsMode } from './tls.ts';

const ADDRESS_FORM: AddressForm = {
  example: 'mysql://user@host:3306/database',
  schemes: ['mysql', 'mariadb'],
  path: /^[^/@]+$/,
  parameters: ['user', 'ssl-mode', 'ssl-ca', 'ssl-cert', 'ssl-key', 'allowPublicKeyRetrieval'],
};
const TLS_MODES = {
  DISABLED: 'disable',
  PREFERRED: 'prefer',
  REQUIRED: 'require',
  VERIFY_CA: 'verify-ca',
  VERIFY_IDENTITY: 'verify-full',
} as const;
const REMEDIES: Remedies = [
  [/allowPublicKeyRetrieval/, 'add ?ssl-mode=REQUIRED, or on a trusted network ?allowPublicKeyRetrieval=true'],
  [/using password/, 'put the password into MYSQL_PWD'],
  [/self.signed|unable to (?:verify|get)/, 'name its authority with ?ssl-ca=FILE'],
];

export function parseMariadbUrl(text: string): string {
  const url = requireValidUrl(text, ADDRESS_FORM);
  const address = parseAddress(url);
  // The driver compares only names with a certificate.
  if (tlsModeOf(address) === 'verify-full' && isIP(address.host) !== 0)
    throw new Error('url: ssl-mode=VERIFY_IDENTITY needs a host name, not an IP address');
  return url;
}

const tlsModeOf = ({ parameters }: ServerAddress): TlsMode =>
  parseTlsMode('ssl-mode', parameters['ssl-mode'] ?? 'PREFERRED', TLS_MODES);

export async function connectToMariadb({
  host,
  port,
  url,
  options,
}: Pick<Node, 'host' | 'port' | 'url' | 'options'>): Promise<Connection> {
  if (options.url === '') return open({ host, port, user: 'root', database: 'mysql' });
  const address = parseAddress(url);
  const { 'ssl-ca': ca, 'ssl-cert': cert, 'ssl-key': key, allowPublicKeyRetrieval } = address.parameters;
  return connectWithTls(tlsModeOf(address), { ca, cert, key }, (ssl) =>
    open({
      host: address.host,
      port,
      user: address.user,
      password: process.env.MYSQL_PWD ?? '',
      database: address.path,
      allowPublicKeyRetrieval: allowPublicKeyRetrieval === 'true',
      ...(ssl && { ssl }),
    }),
  ).catch((error: unknown) => {
    throw new Error(describeWithRemedy(error, REMEDIES));
  });
}

async function open(options: ConnectionOptions): Promise<Connection> {
  // Imported lazily, so that other commands and systems do not load the driver.
  const { createConnection } = await import('mysql2/promise');
  // Always read JSON columns as text, whichever type newer MariaDB versions report.
  const connection = await createConnection({ ...options, jsonStrings: true });
  // The next query reports a broken connection.
  connection.on('error', () => {});
  return connection;
}
