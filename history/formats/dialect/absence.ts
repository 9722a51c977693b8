/** Tells "the key is missing" from errors that only sound like it, such as "host not found". */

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
const ALONE = new RegExp(`^${anyOf(`${MISSING}, (?:cache )?miss, redis nil, (?:keeper )?no ?node(?: for .*)?`)}$`);
const OF_ITEM = new RegExp(
  anyOf(
    [
      `\\b${ITEM}(?: \\S+){0,3}? ?${MISSING}\\b`,
      `\\b(?:no ?such|unknown|non ?existent|not find|not found) ?${ITEM}\\b`,
      `\\b(?:no|missing) ?${ITEM}(?:$| found| for| in result)`,
    ].join('|'),
  ),
);
/** With one of these, the request may never have reached the key. */
const OTHER = new RegExp(
  `\\b${anyOf(
    'host, dns, lookup, dial, route, leader, peer, member, replica, shard, region, session, lease, connection, ' +
      'method, table, bucket, api, auth, tls, encryption, config, log, request, timeout, timed, deadline, unavailable',
  )}\\b`,
);
/** What may stand before a bare "not found": the name of a store, or the request. */
const SOURCE = /^(?:\w*db|pebble|badger|bolt|etcd\w*|memcached?|redis|kv\w*|store|storage|gocql|(?:get|read) \S+): /i;
const MAY_BE = /no|miss|absent|exist|nil|key/i;

export function meansAbsent(text: string): boolean {
  if (!MAY_BE.test(text)) return false;
  const words = text
    .replace(SOURCE, (source) => (text.endsWith('nil') ? source : ''))
    .replace(/(?<=key:? )(["'`]).*?\1/i, '')
    .replace(/([a-z])([A-Z])/g, '$1 $2')
    .toLowerCase()
    .replace(/[^\p{L}\d']+/gu, ' ');
  if (OTHER.test(words)) return false;
  const core = words.replace(FILLER, '').replace(/ +/g, ' ').trim();
  return ALONE.test(core.replace(/^not found (?=not found$)/, '')) || OF_ITEM.test(core);
}
