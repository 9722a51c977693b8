/** Decides whether the service may start with its address, names and token, and whether it must warn. */

import { InputError } from '../../trial/input-error.ts';
import type { ServiceOptions } from '../options.ts';
import { isLoopback } from './loopback.ts';
import { TOKEN_CHARS_MIN } from './token.ts';

const findPublicName = ({ hostNames }: ServiceOptions): string | undefined =>
  hostNames.find((name) => !isLoopback(name.toLowerCase()));

/** Throws InputError if anyone could start, read and delete trials by mistake. */
export function requireSafeAccess(options: ServiceOptions): void {
  const { host, token } = options;
  if (!token && !isLoopback(host))
    throw new InputError(
      `"${host}" is not a loopback address: set ORDEAL_TOKEN to a token of ${TOKEN_CHARS_MIN} characters or more, or listen on 127.0.0.1`,
    );
  const publicName = findPublicName(options);
  // A secret that is missing from a deployment usually arrives as an empty variable.
  if (token === '' && publicName !== undefined)
    throw new InputError(
      `ORDEAL_TOKEN is empty, so ${publicName} would be open to anyone: set it to a token of ${TOKEN_CHARS_MIN} characters or more, or unset it if your proxy checks logins`,
    );
  if (token && !/^[\x21-\x7e]{16,500}$/.test(token))
    throw new InputError(
      `the token needs ${TOKEN_CHARS_MIN} to 500 visible ASCII characters: for example \`openssl rand -hex 32\``,
    );
}

/** The warning for a service with a public name and no token. That is allowed, because a proxy may check logins. */
export function describeOpenAccess(options: ServiceOptions): string | null {
  const publicName = findPublicName(options);
  if (options.token || publicName === undefined) return null;
  return `this service has no token, so anyone who reaches ${publicName} can read, start and delete trials: set ORDEAL_TOKEN, unless your proxy checks logins`;
}
