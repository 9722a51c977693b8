/** Recognises loopback addresses and allowed Host headers. */

import { isIP } from 'node:net';
import { hostname } from 'node:os';

/** Whether the address is reachable only from this machine. */
export function isLoopback(host: string): boolean {
  return host === 'localhost' || host === '::1' || /^127(\.\d{1,3}){3}$/.test(host);
}

/**
 * Whether a Host header names this service. An attacker's site can point its own name at our address (DNS rebinding),
 * but can't change the Host that the browser sends. So names must be checked, while IP addresses are safe.
 */
export function isAllowedHost(header: string | undefined, names: readonly string[]): boolean {
  if (header === undefined || header.length > 300) return false;
  const match = /^(?:\[([0-9a-fA-F:.]+)\]|([^:[\]]+))(?::\d{1,5})?$/.exec(header);
  const name = (match?.[1] ?? match?.[2] ?? '').toLowerCase().replace(/\.$/, '');
  if (name === '') return false;
  return isIP(name) !== 0 || ['localhost', hostname().toLowerCase(), ...names].includes(name);
}
