/** Tells secrets from harmless settings, by a variable's name and by what its value looks like. */

import { existsSync } from 'node:fs';
import { isAbsolute } from 'node:path';
import { unescape as percentDecoded } from 'node:querystring';
import { isPossibleSecretName, isSecretName, isSettingName } from './names.ts';
import { findSecretsInText } from './patterns.ts';

/** Masking a shorter value wherever it occurs would garble ordinary text. */
const SECRET_LENGTH_MIN = 4;
const DOUBTFUL_LENGTH_MIN = 6;
const RANDOM_LENGTH_MIN = 16;
const PLAIN_LIMITS = { charactersMax: 40, wordsMax: 5 };

/** Masking these would hide nothing, because the text around each gap gives the word away. */
const COMMON_WORDS = new Set(
  [
    'true false none null enabled disabled required optional default auto local localhost',
    'password pass secret token admin root user guest test testing example dummy',
    'postgres postgresql mysql mariadb redis etcd mongo mongodb ordeal',
    // Models read these in the errors of operations.
    'mismatch empty exhausted timeout',
  ].flatMap((words) => words.split(' ')),
);

/** A word in lower, upper or camel case, a short id such as "n1", or a number with an optional unit. */
const WORD_OR_NUMBER =
  /^([a-z]{1,16}|[A-Z]{1,16}|[a-z]*([A-Z][a-z]{2,}){1,3}|[a-z]\d\d?|[\d.]{1,6}([a-z]|ms|us|.i?B)?)$/;
const QUANTITY = /^[\d.]{1,9}([smhd]|ms|[kMG]i?B?)?$/;
/** A path, a URL, a host or a list of flags. */
const LOCATION_OR_FLAGS = /^([.~]*\/|\w:\\|-)|:\/\/|^[\w-]+([./][\w-]+|:\d+)+(,|$)/;
/** Letters and digits take turns, as in a generated key. */
const RANDOM_PART = /(?:[a-z]\d+[a-z]*){3}|[a-z]\d+[a-z]{2,}\d+[a-z]|[\da-f]{4}-[\da-f]{12}/i;

/** Whether it reads like "stale", "read-index" or "150ms". */
export function isPlainSetting(value: string): boolean {
  if (value.length > PLAIN_LIMITS.charactersMax) return false;
  const words = value.split(/[-_,=]/);
  return words.length <= PLAIN_LIMITS.wordsMax && words.every((word) => WORD_OR_NUMBER.test(word));
}

/** The secrets in a variable or an option: its whole value, or a part such as the password in a URL. */
export function findSecretsInVariable(name: string, value: string): string[] {
  const parts = findSecretsInText(value).map((part) => part.replace(/^(["'])(.*)\1$/s, '$2'));
  // As in ETCDCTL_USER=name:password.
  if (/_(USER|AUTH|CREDS|CREDENTIALS)$/.test(name)) parts.push(/^[^\s:"]+:(?!\/\/)(.*)/s.exec(value)?.[1] ?? '');
  const secrets = [...parts, ...parts.map((part) => percentDecoded(part))];
  if (isWhollySecret(name, value)) secrets.push(value.trim(), ...listSecretItems(value));
  const wordsOfName = name.toLowerCase().split('_');
  const isGuessable = (word: string): boolean => COMMON_WORDS.has(word) || wordsOfName.includes(word);
  return [...new Set(secrets)].filter(
    (secret) => secret.length >= SECRET_LENGTH_MIN && !isGuessable(secret.toLowerCase()),
  );
}

/** A program may print one item of a list of tokens, of `name/password`, or of credentials in JSON. */
function listSecretItems(value: string): string[] {
  if (value.includes('://')) return [];
  const items = value.split(/[\s,;:|/="]+/);
  return items.filter((item) => item.length >= DOUBTFUL_LENGTH_MIN && /\d/.test(item) && /[a-z]/i.test(item));
}

function isWhollySecret(name: string, value: string): boolean {
  // DB_PASS2, DBPASS and API_KEYS count like DB_PASS and API_KEY.
  const usualName = name.replace(/\d+$|(?<=KEY)S$/, '').replace(/(?<!BY|COM)PASS$/, '_PASS');
  if (!isPossibleSecretName(usualName) || isPath(value)) return false;
  if (isSettingName(name)) return !(isPlainSetting(value) || QUANTITY.test(value) || LOCATION_OR_FLAGS.test(value));
  if (QUANTITY.test(value)) return /PASS|PWD|PIN/i.test(name) || /^\d{6,}(?<!000)$/.test(value);
  return isSecretName(name) || /PASSW/i.test(name) || value.length >= DOUBTFUL_LENGTH_MIN || !isPlainSetting(value);
}

/** A key in base64 may begin with a slash too. */
const isPath = (value: string): boolean =>
  /^([.~]+|\/[a-z]+)(\/[\w.-]+)+\/?$/.test(value) || (isAbsolute(value) && existsSync(value));

/**
 * Where to mask a variable that has no recognised secret, in case a node prints its environment. A long random value,
 * such as a webhook's address, does not occur by chance, and so can be masked anywhere.
 */
export function classifyOtherVariable(name: string, value: string): 'anywhere' | 'after-name' | 'nowhere' {
  if (/^(npm|ORDEAL)_/.test(name) || value.length < DOUBTFUL_LENGTH_MIN || isAbsolute(value)) return 'nowhere';
  if (isPlainSetting(value) || QUANTITY.test(value)) return 'nowhere';
  if (isSettingName(name) && !value.includes('://')) return 'nowhere';
  const withoutHosts = value.replace(/\w{1,20}:\/\/[^/,]*/g, '');
  if (withoutHosts.length >= RANDOM_LENGTH_MIN && !/\s/.test(value) && RANDOM_PART.test(withoutHosts))
    return 'anywhere';
  return LOCATION_OR_FLAGS.test(value) ? 'nowhere' : 'after-name';
}
