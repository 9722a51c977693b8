/**
 * Client operations on a SQL database, each as one transaction on one connection. There are three outcomes: committed,
 * definitely not committed, or unknown because the connection broke during COMMIT.
 */

import type { Json } from '../../history/operation.ts';
import { type Client, NotDone, type TransactionStep, type Transfer } from '../define/system.ts';

/** One connection, with the statements of one kind of database. */
export interface SqlConnection {
  begin(): Promise<unknown>;
  /** Rejects with NotDone if the database reports a rollback instead. */
  commit(): Promise<unknown>;
  rollback(): Promise<unknown>;
  /** Null if there is no such row. */
  read(key: string): Promise<Json>;
  write(key: string, value: Json): Promise<unknown>;
  delete(key: string): Promise<unknown>;
  /** The rows from `from` on, without `to`, in the order of their keys' bytes. It is one statement. */
  scan(from: string, to: string): Promise<readonly (readonly [key: string, value: Json])[]>;
  /** Adds to the end of a list, in one statement. */
  append(key: string, value: Json): Promise<unknown>;
  close(): unknown;
}

/** For local servers: the most clients that a trial may have, with room for those that are being replaced. */
export const CONNECTIONS_MAX = 1200;

/** An account's balance before its first transfer. */
const OPENING_BALANCE = 10;

export function createSqlClient(connect: () => Promise<SqlConnection>): Client {
  let connection: Promise<SqlConnection> | null = null;

  const runTransaction = async <Result>(body: (session: SqlConnection) => Promise<Result>): Promise<Result> => {
    connection ??= connect();
    let session: SqlConnection | null = null;
    let result: Result;
    try {
      session = await connection;
      await session.begin();
      result = await body(session);
    } catch (error) {
      // COMMIT was never sent, so the transaction had no effect.
      await rollBack(session);
      throw error instanceof NotDone ? error : new NotDone((error as Error).message);
    }
    try {
      await session.commit();
    } catch (error) {
      await rollBack(session);
      throw error;
    }
    return result;
  };

  const rollBack = async (session: SqlConnection | null): Promise<void> => {
    try {
      if (session === null) throw new Error('there is no connection');
      await session.rollback();
    } catch {
      // The next operation reconnects.
      connection = null;
      session?.close();
    }
  };

  return {
    read: (keyOrAccounts: string | readonly string[]) =>
      runTransaction(async (session) => {
        if (typeof keyOrAccounts === 'string') return session.read(keyOrAccounts);
        const balances: { [account: string]: number } = {};
        for (const account of keyOrAccounts) balances[account] = await readBalance(session, account);
        return balances;
      }),
    write: (key, value) => runTransaction((session) => session.write(key, value)).then(() => null),
    delete: (key: string) => runTransaction((session) => session.delete(key)).then(() => null),
    scan: (from: string, to: string) => runTransaction((session) => session.scan(from, to)),
    txn: (steps: readonly TransactionStep[]) =>
      runTransaction(async (session) => {
        const completedSteps: TransactionStep[] = [];
        for (const [f, key, value] of steps) {
          if (f === 'r') completedSteps.push([f, key, await session.read(key)]);
          else {
            await (f === 'w' ? session.write(key, value) : session.append(key, value));
            completedSteps.push([f, key, value]);
          }
        }
        return completedSteps;
      }),
    transfer: ({ from, to, amount }: Transfer) =>
      runTransaction(async (session) => {
        const remaining = (await readBalance(session, from)) - amount;
        if (remaining < 0) throw new NotDone('insufficient funds');
        const changes: [string, number][] = [
          [from, remaining],
          [to, (await readBalance(session, to)) + amount],
        ];
        // Write the accounts in a fixed order to avoid deadlocks between transfers.
        for (const [account, balance] of changes.sort(([a], [b]) => (a < b ? -1 : 1)))
          await session.write(accountRow(account), balance);
        return null;
      }),
    close: async () => (await connection)?.close(),
  };
}

const accountRow = (account: string): string => `account ${account}`;

async function readBalance(session: SqlConnection, account: string): Promise<number> {
  return ((await session.read(accountRow(account))) as number | null) ?? OPENING_BALANCE;
}
