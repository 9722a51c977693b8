/** Recognises a secret by its place in a text: in an address, a connection string, a flag or a header. */

import { SECRET_NAME } from './names.ts';

export type TextRange = [start: number, end: number];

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

/** Matches of the patterns that hold no secret: the working directory, and a switch. */
const HARMLESS_MATCH = /^PWD\W{1,5}\/|^[\w-]+\W{1,4}(?:[Tt]rue|[Ff]alse|null|None)(?:["',}]|$)/;

/** The secrets in an address or connection string. */
export function findSecretsInText(text: string): string[] {
  // The patterns stop at a space, which the password in a URL may contain.
  const forms = /^\S+:\/\//.test(text) ? [text, text.replaceAll(' ', '%20')] : [text];
  return forms.flatMap((form) =>
    SECRET_PATTERNS.flatMap((pattern) => Array.from(form.matchAll(pattern), ({ groups }) => groups?.secret ?? '')),
  );
}

/** The quotes around a secret are no part of it. */
export function locateSecretsByPattern(text: string): TextRange[] {
  const ranges: TextRange[] = [];
  for (const pattern of SECRET_PATTERNS)
    for (let match = pattern.exec(text); match !== null; match = pattern.exec(text)) {
      const secret = match.groups?.secret ?? '';
      const quote = /^(["']).+\1$/s.test(secret) ? 1 : 0;
      if (HARMLESS_MATCH.test(match[0])) pattern.lastIndex -= secret.length;
      else ranges.push([pattern.lastIndex - secret.length + quote, pattern.lastIndex - quote]);
    }
  return ranges;
}
