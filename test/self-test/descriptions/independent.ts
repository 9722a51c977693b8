/**
 * With the quirk `independent`, the servers know nothing of each other. A client uses the first, and also greets the
 * others.
 */

import { note } from '../store/journal.ts';
import { thisCase } from '../store/this-case.ts';

const HELD_MS = 50;

/** The server that gets a client's request. Greetings that fail or hang are how a partition is felt. */
export function serverFor(url: string, urls: readonly string[]): string {
  if (!thisCase.quirks.includes('independent')) return url;
  for (const other of urls.filter((one) => one !== url)) {
    // If the servers do talk, only they can feel a partition.
    const feel = () => thisCase.mistake !== 'peers-use-udp' && note(`n${urls.indexOf(other) + 1} felt partition`);
    const timer = setTimeout(feel, HELD_MS);
    void fetch(other)
      .then((response) => response.text())
      .catch(feel)
      .finally(() => clearTimeout(timer));
  }
  return urls[0] as string;
}
