/**
 * Decides whether an error message in an imported history means "the key is missing", as opposed to errors that only
 * sound like it, such as "host not found". The text is split into lower-case words and matched against phrase lists.
 *
 * The first rule that applies decides:
 * 1. A word about the infrastructure means no: "session not found".
 * 2. A phrase that is the whole message, apart from filler words, means yes: "error: not found".
 * 3. A phrase about a stored item means yes, anywhere in the message: "no such key".
 * 4. Anything else means no: "file not found".
 */

const anyOf = (words: string): string => `(?:${words.replaceAll(', ', '|')})`;

const ITEM = anyOf(
  'key, value, item, entry, record, rows?, object, documents?, entity, element, register, znode, blob',
);
const MISSING = anyOf(
  "not ?found, (?:does ?not|doesn't|not) ?exists?, not present, not set, missing, absent, non ?existent",
);
/** Words that say nothing about what is missing. */
const FILLER = new RegExp(
  `\\b${anyOf('err, error, exception, status, codes?, desc, g?rpc, http, the, is, was, get, read, failed, \\d+')}\\b`,
  'g',
);
const BARE_NOT_FOUND = new RegExp(
  `^${anyOf(`${MISSING}, (?:cache )?miss, redis nil, (?:keeper )?no ?node(?: for .*)?`)}$`,
);
const ITEM_NOT_FOUND = new RegExp(
  anyOf(
    [
      `\\b${ITEM}(?: \\S+){0,3}? ?${MISSING}\\b`,
      `\\b(?:no ?such|unknown|non ?existent|not find|not found) ?${ITEM}\\b`,
      `\\b(?:no|missing) ?${ITEM}(?:$| found| for| in result)`,
    ].join('|'),
  ),
);
/** With one of these, the request may never have reached the key. */
const INFRASTRUCTURE_WORD = new RegExp(
  `\\b${anyOf(
    'host, dns, lookup, dial, route, leader, peer, member, replica, shard, region, session, lease, connection, ' +
      'method, table, bucket, api, auth, tls, encryption, config, log, request, timeout, timed, deadline, unavailable',
  )}\\b`,
);
/** What may stand before a bare "not found": the name of a store, or the request. */
const SOURCE_PREFIX =
  /^(?:\w*db|pebble|badger|bolt|etcd\w*|memcached?|redis|kv\w*|store|storage|gocql|(?:get|read) \S+): /i;
const QUICK_FILTER = /no|miss|absent|exist|nil|key/i;

export function meansAbsent(text: string): boolean {
  if (!QUICK_FILTER.test(text)) return false;
  const words = text
    // "redis: nil" is recognised only with its prefix.
    .replace(SOURCE_PREFIX, (source) => (text.endsWith('nil') ? source : ''))
    // Drop a quoted key, whose name could contain any word.
    .replace(/(?<=key:? )(["'`]).*?\1/i, '')
    .replace(/([a-z])([A-Z])/g, '$1 $2')
    .toLowerCase()
    .replace(/[^\p{L}\d']+/gu, ' ');
  if (INFRASTRUCTURE_WORD.test(words)) return false;
  const phrase = words.replace(FILLER, '').replace(/ +/g, ' ').trim();
  return BARE_NOT_FOUND.test(phrase.replace(/^not found (?=not found$)/, '')) || ITEM_NOT_FOUND.test(phrase);
}
