/**
 * Parses the addresses of running servers (`--set url=`). A part that Ordeal would not honour is refused, never
 * dropped. Messages do not quote the address, because one that fails to parse may hold a password.
 */

import { readFileSync } from 'node:fs';
import { unescape as percentDecoded } from 'node:querystring';

export interface ServerAddress {
  readonly scheme: string;
  /** An IPv6 address has no brackets. */
  readonly host: string;
  /** 0 if neither the address nor its scheme gives one. */
  readonly port: number;
  readonly user: string;
  /** Without the slashes around it. */
  readonly path: string;
  readonly parameters: { readonly [name: string]: string };
}

/** The addresses that one kind of server accepts. */
export interface AddressForm {
  readonly example: string;
  readonly schemes: readonly string[];
  readonly path: RegExp;
  readonly parameters: readonly string[];
  /** Whether the driver can find a server without a host, such as through a Unix socket. */
  readonly isHostOptional?: boolean;
}

const DEFAULT_PORTS: { readonly [scheme: string]: number } = {
  http: 80,
  https: 443,
  redis: 6379,
  rediss: 6379,
  postgres: 5432,
  postgresql: 5432,
  mysql: 3306,
  mariadb: 3306,
};
const ADDRESSES_MAX = 9;

export function parseAddress(url: string): ServerAddress {
  const { protocol, hostname, port, username, pathname, searchParams } = new URL(url);
  const scheme = protocol.slice(0, -1);
  return {
    scheme,
    host: percentDecoded(hostname.replace(/^\[|\]$/g, '')),
    port: Number(port || (DEFAULT_PORTS[scheme] ?? 0)),
    user: searchParams.get('user') ?? percentDecoded(username),
    path: percentDecoded(pathname.replace(/^\/|\/+$/g, '')),
    parameters: Object.fromEntries(searchParams),
  };
}

export function formatHostAndPort({ host, port }: Pick<ServerAddress, 'host' | 'port'>): string {
  return `${host.includes(':') ? `[${host}]` : host}:${port}`;
}

/** Splits a comma-separated list of addresses, and checks each with `requireValidUrl`. */
export function parseUrlList(list: string, form: AddressForm): string[] {
  const urls = list
    .replace(/,\s*$/, '')
    .split(',')
    .map((url) => requireValidUrl(url, form));
  if (urls.length > ADDRESSES_MAX) throw new Error(`url: at most ${ADDRESSES_MAX} addresses are allowed`);
  return urls;
}

/** Returns the trimmed address. Throws an Error with an example if it does not have this form. */
export function requireValidUrl(text: string, form: AddressForm): string {
  const url = text.trim();
  const problem = whyInvalidUrl(url, form);
  if (problem !== null) throw new Error(`url: ${problem}; write for example ${form.example}`);
  return url;
}

function whyInvalidUrl(url: string, form: AddressForm): string | null {
  const prefixes = form.schemes.map((scheme) => `${scheme}://`);
  if (!prefixes.some((prefix) => url.toLowerCase().startsWith(prefix)))
    return `an address must begin with ${prefixes.join(' or ')}`;
  if (!URL.canParse(url) || url.includes('#') || new URL(url).password !== '') return 'this is not a valid address';
  const { host, path, parameters } = parseAddress(url);
  if (/[,;=\s]/.test(host) || (host === '' && !form.isHostOptional)) return 'an address must name one host';
  if (!form.path.test(path)) return 'the part after the host is missing or not valid';
  if (Object.keys(parameters).some((name) => !form.parameters.includes(name)))
    return `unknown parameter (available: ${form.parameters.join(', ') || 'none'})`;
  if (new URL(url).searchParams.size > Object.keys(parameters).length) return 'a parameter is given twice';
  return null;
}

export type Certificates = { readonly [role in 'ca' | 'cert' | 'key']?: string };

/** Reads the PEM files that are named, as options for a TLS connection. */
export function readCertificates(files: { readonly [role in keyof Certificates]?: string | undefined }): Certificates {
  return Object.fromEntries(
    Object.entries(files).flatMap(([role, file]) => (file ? [[role, readFileSync(file, 'utf8')]] : [])),
  );
}

/** Throws if an option that configures a local server is set together with `url`. */
export function requireUnsetWithUrl(name: string, isSet: boolean): void {
  if (isSet) throw new Error(`${name} cannot be used with url, because Ordeal does not reconfigure your server`);
}
