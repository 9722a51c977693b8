/** Fingerprints hash error text. When you reword a failure's reason, add it here, or known failures will look new. */

const REWORDED: readonly (readonly [current: string, original: string])[] = [
  ['exited unexpectedly (', 'ended unasked ('],
  ['its "ready" check has not returned true', 'its "ready" does not say yes'],
  ["bypassing Ordeal's network", "past Ordeal's network"],
  [
    'If nodes exchange addresses, each must advertise',
    'Where nodes tell each other their addresses, each has to announce',
  ],
  ['nodes that run as external programs', 'nodes that are programs of any make'],
  ['Acknowledged data would be lost', 'What it had promised would be lost'],
  ["use the host's callbacks instead", 'ask the host, with a callback'],
  ['asynchronous code is not deterministic', 'what was waited for differs from run to run'],
  ['it must return true, or false if the value did not match', 'it has to answer true, or false for another value'],
  ['which is not a JSON value', 'which is no JSON'],
  ['convergence could not be checked', 'what they agree on is not known'],
  ["uses no operation that the system's client supports", "asks for nothing that the system's client can do"],
];

/** Replaces each reworded phrase in a reason with its original. */
export function originalWording(reason: string): string {
  return REWORDED.reduce((text, [current, original]) => text.replaceAll(current, original), reason);
}
