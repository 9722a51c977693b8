/** Early releases stored a reason only as a sentence. This recovers its code and the data that identifies it. */

const MATCHED_CHARS_MAX = 2000;

/**
 * The first match wins. A pattern must also fit a failure's title in a nightly run, in which numbers are masked and the
 * end may be cut off.
 */
const PATTERNS: { readonly [code: string]: RegExp } = {
  'node-exited': /^node \S+ (?:exited unexpectedly|ended unasked) \((?<name>[^:)]*)\): (?<cause>.*)/,
  'program-exited':
    /^node \S+ (?:exited unexpectedly|ended unasked) \(.*?: (?<name>[^:)]*)\); (?:its last lines: (?<cause>.*))?/,
  'node-ended': /^\S+ ended by itself: (?<name>[^:]*)/,
  'node-threw': /^\S+ threw: (?<cause>.*)/,
  'node-not-started': /^node \S+ could not be started: (?<cause>.*)/,
  'node-not-ready': /^node \S+ was not ready /,
  'node-not-deterministic': /^\S+: (?:a handler must not wait|the host was used after|.* differs from run to run)/,
  'node-broke-protocol': /^node \S+ (?:wrote|answered) "/,
  'link-bypassed': /^\S+ stayed connected to /,
  'function-failed': /^(?<name>\w+) of the system ".*?" failed: (?<cause>.*)/,
  'method-missing': /^the system's client has no method "(?<name>.*)"/,
  'cas-not-boolean': /^client\.cas answered (?!.*JSON)/,
  'answer-not-json': /^(?<name>client\.\S+) answered /,
  'workload-unsupported': /^the workload "(?<name>.*)" (?:uses no operation|asks for nothing)/,
  'nothing-listens': /^nothing listens at /,
  'network-ended': /^the network process ended \((?<name>[^)]*)\): (?<cause>.*)/,
  'record-unwritten': /^the record could not be written: (?<cause>.*)/,
  'never-served': /^the (?:system|cluster) never served/,
  'start-too-harsh': /^simulated faults kept|^the world made so much trouble/,
  interrupted: /^the trial was interrupted before/,
  'ended-early': /^the trial was ended before/,
  'no-operations': /^no operation was recorded/,
  'few-succeeded': /^only \S+ of \S+ operations succeeded/,
  'few-overlapped': /^(?:no two|only \S+ pairs? of) operations on one key overlapped/,
  'kind-never-succeeded': /^none of \S+ operations "(?<name>.*?)" succeeded(?:; their error: (?<cause>.*))?/,
  'fault-never-happened': /^the fault (?<name>\S+) was asked for/,
  'fault-without-effect': /^the fault (?<name>\S+) happened /,
  'history-empty': /^the history has no operation/,
  'none-succeeded': /^none of the \S+ operations succeeded/,
  'none-returned': /^none of the \S+ operations that succeeded returned/,
  'nothing-written': /^nothing was ever written/,
  'search-undecided': /^(?:the history|key ".*") is undecided: /,
  'levels-undecided':
    /^no level is decided|^no order of all transactions|level (?:that )?holds|weaker levels are undecided/,
  'nodes-unread': /: (?:convergence could not be checked|what they agree on is not known)$/,
  'rejection-unconfirmed': / was rejected, but no independent method/,
  'order-invalid': /^the order found .*does not replay/,
  'searches-disagree': /^one search rejected /,
  'canary-missed': /^the canary (?<name>.*) was not caught by (?<cause>.*)/,
  'corpus-regressed': /^corpus (?<name>[^:]*): /,
  'item-hung': /^it was killed: /,
  'item-exited': /^its process ended \((?<name>[^)]*)\)(?:: (?<cause>.*))?/,
};

export function parseReason(text: string): { code: string; data: { [field: string]: string }; text: string } {
  const line = text.slice(0, MATCHED_CHARS_MAX).replace(/\s+/g, ' ');
  for (const [code, pattern] of Object.entries(PATTERNS)) {
    const match = pattern.exec(line);
    if (match !== null)
      return { code, data: { name: match.groups?.name ?? '', cause: match.groups?.cause ?? '' }, text };
  }
  return { code: 'other', data: { cause: text }, text };
}
