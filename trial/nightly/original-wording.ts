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
  [
    'no level is decided: values were written more than once, and the search for a serial order gave up',
    'no order of all transactions was found before the search gave up, and without one no level is decided, as values were written more than once',
  ],
  ['the search was too large to decide', 'there was too much to look at to decide'],
  ['at peak concurrency', 'at the widest moment'],
  ['more the result is unknown', 'more nobody knows the answer'],
  [
    '; expected the next state, or undefined if the step is impossible',
    '; expected the next state or, for what is not possible, undefined',
  ],
  [
    '(allowed as a state only if init returns null)',
    '(where that is a state, init must answer it, or states be objects)',
  ],
  [' or an invariant', ''],
  [
    'simulated faults kept some clients from connecting within 20 s; without them all connected',
    'the world made so much trouble that not every client could open a session in 20 s; without it, they could',
  ],
  [
    'the system never served: not every client could connect within',
    'the cluster never served a client: no session could be opened on every client in',
  ],
];

/** Replaces each reworded phrase in a reason with its original. */
export function originalWording(reason: string): string {
  return REWORDED.reduce((text, [current, original]) => text.replaceAll(current, original), reason);
}
