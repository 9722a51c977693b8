/**
 * Keeps passwords out of what Ordeal stores. A secret is recognised by its place in a text (an address, a connection
 * string, a flag), or by its value, if the environment or a system file holds it.
 */

import { unescape as percentDecoded } from 'node:querystring';

export const MASK = '***';
/** Masking a shorter value wherever it occurs would garble ordinary text. */
const VALUE_LENGTH_MIN = 4;

const SECRET_NAME =
  '(?:pass(?:word|wd|phrase)|(?:require|(?<![a-z]))pass|(?<![a-z])pwd?|secret|token|credentials?|(?:api|access|account|secret)[-_]?key|(?:master|cli_)auth)';
const VALUE = String.raw`(?<secret>'[^']+'|"[^"]+"|[^\s&;'"]+)`;
/** Everything up to the last "@" of one address. People paste passwords with "/", "#" and "@" unescaped. */
const UP_TO_AT = String.raw`(?<secret>(?:(?!://|\?[\w-]+=)\S){1,2000})(?=@(?!sha256:))`;
/** In these schemes a lone word before "@" is a user. In others (redis, nats, https) it is a password or token. */
const USER_SCHEMES = '(?:postgres(?:ql)?|mysql|mariadb|mongodb(?:\\+srv)?|amqps?|ssh)';

/** Each pattern ends with the secret. */
const SECRET_PATTERNS = [
  // scheme://user:SECRET@host
  String.raw`://[^\s:/?[]{0,200}:(?!\d+/@)${UP_TO_AT}`,
  // scheme://SECRET@host
  String.raw`://(?<!${USER_SCHEMES}://)(?<secret>[^\s:/?]{1,2000})(?=:?@)`,
  // user:SECRET@host
  String.raw`(?<![^\s"'(=])[a-z][\w.-]{0,200}:(?!//)${UP_TO_AT}`,
  // password=SECRET, or "password": "SECRET". A number after "token" is a fencing token, and no secret.
  String.raw`(?!token\W{1,3}\d+\b)${SECRET_NAME}(?: ?= ?|["']: ?|: ?(?=["']))${VALUE}`,
  // --password SECRET
  String.raw`--[\w-]{0,40}${SECRET_NAME} (?!-)${VALUE}`,
  // An HTTP Authorization header.
  String.raw`(?:\bBearer|Authorization\W{1,4}Basic) (?<secret>[\w.~+/=-]{8,})`,
].map((pattern) => new RegExp(pattern, 'gi'));

/** Longest first, since one may contain another. */
let knownSecrets: readonly string[] = [];

/** Whether an option or environment variable of this name holds a secret. */
export function isSecretName(name: string): boolean {
  // PWD is the working directory. "dbPass" becomes "db-Pass", because "pass" counts only as a word, unlike in "bypass".
  return name !== 'PWD' && new RegExp(`${SECRET_NAME}$`, 'i').test(name.replace(/([a-z])(Pass|Pwd)$/, '$1-$2'));
}

/** The secrets in an address or connection string. */
export function findSecretsInText(text: string): string[] {
  // The patterns stop at a space, which the password in a URL may contain.
  const forms = /^\S+:\/\//.test(text) ? [text, text.replaceAll(' ', '%20')] : [text];
  return forms.flatMap((form) =>
    SECRET_PATTERNS.flatMap((pattern) => Array.from(form.matchAll(pattern), ({ groups }) => groups?.secret ?? '')),
  );
}

/** Remembers the secrets among these named values, so that `maskSecrets` finds them anywhere. */
export function learnSecrets(values: object): void {
  knownSecrets = [...new Set([...knownSecrets, ...findSecretsInValues(values)])].sort((a, b) => b.length - a.length);
}

/** The secrets among these named values, in each form that a text may have them. */
export function findSecretsInValues(values: object): string[] {
  const found = Object.entries(values).flatMap(([name, value]) => {
    if (typeof value !== 'string') return [];
    // As in ETCDCTL_USER=name:password.
    if (/_USER$/.test(name) && value.includes(':')) return [value.slice(value.indexOf(':') + 1)];
    return isSecretName(name) ? [value] : findSecretsInText(value);
  });
  const forms = found.flatMap((secret) => [secret, encodeURIComponent(secret), percentDecoded(secret)]);
  return forms.filter((secret) => secret.length >= VALUE_LENGTH_MIN && !/^(?:true|false|none)$/i.test(secret));
}

export const listKnownSecrets = (): readonly string[] => knownSecrets;

/** The start and end of each secret that is recognised by its place in the text. */
export function locateSecretsByPattern(text: string): [start: number, end: number][] {
  return SECRET_PATTERNS.flatMap((pattern) => [...text.matchAll(pattern)]).map((match) => {
    const end = match.index + match[0].length;
    return [end - (match.groups?.secret?.length ?? 0), end];
  });
}

export function maskSecrets(text: string): string {
  let masked = text;
  for (const secret of knownSecrets) masked = masked.replaceAll(secret, MASK);
  for (const pattern of SECRET_PATTERNS)
    masked = masked.replace(pattern, (whole, secret: string) => whole.slice(0, -secret.length) + MASK);
  return masked;
}
