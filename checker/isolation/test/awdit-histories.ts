/**
 * Reads AWDIT's histories: = separates sessions, - separates transactions, and each line is r or w, a key and a value.
 */

import { HistoryBuilder, type TransactionHistory } from '../src/history/history.ts';

/** The files have no times, so all sessions are concurrent. */
export const parseAwditHistory = (text: string): TransactionHistory => {
  const builder = new HistoryBuilder('rw-register');
  const sessions = text.split(/^=+$/m).map((session) => session.split(/^-+$/m));
  const longest = Math.max(...sessions.map(({ length }) => length));
  const open: (() => void)[] = [];
  for (let at = 0; at < longest; at++)
    for (const [client, session] of sessions.entries()) {
      if (session[at] === undefined) continue;
      const transaction = builder.invoke(client);
      open.push(() => {
        builder.complete(transaction, 'ok');
        for (const line of session[at]!.trim().split('\n')) {
          const [f, key, value] = line.trim().split(/\s+/);
          if (f === 'w') builder.write(key!, value!);
          else builder.readRegister(key!, value!);
        }
      });
    }
  for (const complete of open) complete();
  return builder.finish();
};
