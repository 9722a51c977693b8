/**
 * Keeps passwords out of what Ordeal stores. A secret is recognised by its place in a text (an address, a connection
 * string, a flag), or by its value, if the environment or a system file holds it.
 */

import { unescape as percentDecoded } from 'node:querystring';

export const MASK = '***';
/** Masking a shorter value wherever it occurs would garble ordinary text. */
const VALUE_LENGTH_MIN = 4;

const NAME =
  '(?:pass(?:word|wd|phrase)|(?:require|(?<![a-z]))pass|(?<![a-z])pwd?|secret|token|credentials?|(?:api|access|account|secret)[-_]?key|(?:master|cli_)auth)';
const VALUE = String.raw`(?<secret>'[^']+'|"[^"]+"|[^\s&;'"]+)`;
/** Everything up to the last "@" of one address. People paste passwords with "/", "#" and "@" unescaped. */
const UP_TO_AT = String.raw`(?<secret>(?:(?!://|\?[\w-]+=)\S){1,2000})(?=@(?!sha256:))`;
/** In these schemes a lone word before "@" is a user. In others (redis, nats, https) it is a password or token. */
const USER_SCHEMES = '(?:postgres(?:ql)?|mysql|mariadb|mongodb(?:\\+srv)?|amqps?|ssh)';

/** Each pattern ends with the secret. */
const PLACES = [
  String.raw`://[^\s:/?[]{0,200}:(?!\d+/@)${UP_TO_AT}`,
  String.raw`://(?<!${USER_SCHEMES}://)(?<secret>[^\s:/?]{1,2000})(?=:?@)`,
  String.raw`(?<![^\s"'(=])[a-z][\w.-]{0,200}:(?!//)${UP_TO_AT}`,
  // A number after "token" is a fencing token.
  String.raw`(?!token\W{1,3}\d+\b)${NAME}(?: ?= ?|["']: ?|: ?(?=["']))${VALUE}`,
  String.raw`--[\w-]{0,40}${NAME} (?!-)${VALUE}`,
  String.raw`(?:\bBearer|Authorization\W{1,4}Basic) (?<secret>[\w.~+/=-]{8,})`,
].map((pattern) => new RegExp(pattern, 'gi'));

/** Longest first, since one may contain another. */
let known: readonly string[] = [];

/** Whether an option or environment variable of this name holds a secret. */
export function isSecretName(name: string): boolean {
  return name !== 'PWD' && new RegExp(`${NAME}$`, 'i').test(name.replace(/([a-z])(Pass|Pwd)$/, '$1-$2'));
}

/** The secrets in an address or connection string. */
export function secretsIn(text: string): string[] {
  const forms = /^\S+:\/\//.test(text) ? [text, text.replaceAll(' ', '%20')] : [text];
  return forms.flatMap((form) =>
    PLACES.flatMap((place) => Array.from(form.matchAll(place), ({ groups }) => groups?.secret ?? '')),
  );
}

/** Remembers the secrets among these named values, so that `withoutSecrets` finds them anywhere. */
export function learnSecrets(values: object): void {
  known = [...new Set([...known, ...secretsAmong(values)])].sort((a, b) => b.length - a.length);
}

/** The secrets among these named values, in each form that a text may have them. */
export function secretsAmong(values: object): string[] {
  const found = Object.entries(values).flatMap(([name, value]) => {
    if (typeof value !== 'string') return [];
    // As in ETCDCTL_USER=name:password.
    if (/_USER$/.test(name) && value.includes(':')) return [value.slice(value.indexOf(':') + 1)];
    return isSecretName(name) ? [value] : secretsIn(value);
  });
  const forms = found.flatMap((secret) => [secret, encodeURIComponent(secret), percentDecoded(secret)]);
  return forms.filter((secret) => secret.length >= VALUE_LENGTH_MIN && !/^(?:true|false|none)$/i.test(secret));
}

export function withoutSecrets(text: string): string {
  let masked = text;
  for (const secret of known) masked = masked.replaceAll(secret, MASK);
  for (const place of PLACES)
    masked = masked.replace(place, (whole, secret: string) => whole.slice(0, -secret.length) + MASK);
  return masked;
}
