/** The names of variables, options and fields that suggest a secret. */

/** A regular expression for the end of a name that leaves no doubt. */
export const SECRET_NAME =
  '(?:pass(?:word|wd|phrase)|(?:require|(?<![a-z]))pass|(?<![a-z])pwd?|secret|token|credentials?|(?:api|access|account|secret)[-_]?key|(?:master|cli_)auth)';
const SECRET_ENDING = new RegExp(`${SECRET_NAME}$`, 'i');

/** These count anywhere in a name, as in SECRET_KEY_BASE. */
const SECRET_WORD =
  /SECRET|TOKEN|PASSW|PASSPHRASE|CREDENTIAL|PRIVATE|COOKIE|LICEN|KEY(_|$)|(^|_)(PASS|PWD?|AUTH|CREDS?|PIN|OTP|SALT|PAT)(_|$)/i;

const SETTING_WORDS = [
  'FILE|PATH|DIR|HOME|SOCK|URL|URI|ENDPOINTS?|ADDR|ADDRESS|HOST|IP|PORT|DOMAIN|REGION|(USER|HOST)?NAME|NAMESPACE',
  'TYPE|MODE|METHOD|MECHANISM|ALGORITHM|ENCRYPTION|FORMAT|POLICY|PLUGIN|PROVIDER|BACKEND|STORE|HEADER|PREFIX|LEVEL',
  'TTL|TIMEOUT|EXPIRY|MS|SECONDS|LENGTH|SIZE|COUNT|LIMIT|MIN|MAX|VERSION|IMAGE|SHA|COMMIT|REVISION|REF',
];
const SETTING_NAME = new RegExp(`(^|_)(${SETTING_WORDS.join('|')})$|^(MAX|MIN|NUM)_|TOKENIZ|^(OLD)?PWD$`, 'i');

/** Whether the name alone is reason enough to refuse to store a value. */
export function isSecretName(name: string): boolean {
  // PWD is the working directory. "dbPass" becomes "db-Pass", because "pass" counts only as a word, unlike in "bypass".
  return name !== 'PWD' && SECRET_ENDING.test(name.replace(/([a-z])(Pass|Pwd)$/, '$1-$2'));
}

/** Wider than `isSecretName`, for where a mistake only keeps a value out of a record. */
export const isPossibleSecretName = (name: string): boolean => isSecretName(name) || SECRET_WORD.test(name);

/** Whether it names a setting, even if that concerns a secret: PASSWORD_FILE, TOKEN_TTL, MAX_TOKENS. */
export const isSettingName = (name: string): boolean => SETTING_NAME.test(name) && !isSecretName(name);
