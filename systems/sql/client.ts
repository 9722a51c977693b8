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
  /** Adds to the end of a list, in one statement. */
  append(key: string, value: Json): Promise<unknown>;
  close(): unknown;
}

/** For local servers: the most clients that a trial may have, with room for those that are being replaced. */
export const CONNECTIONS_MAX = 1200;

/** An account's balance before its first transfer. */
const OPENING_BALANCE = 10;

export function sqlClient(connect: () => Promise<SqlConnection>): Client {
  let connection: Promise<SqlConnection> | null = null;

  const transaction = async <Result>(body: (on: SqlConnection) => Promise<Result>): Promise<Result> => {
    connection ??= connect();
    let on: SqlConnection | null = null;
    let result: Result;
    try {
      on = await connection;
      await on.begin();
      result = await body(on);
    } catch (error) {
      // COMMIT was never sent, so the transaction had no effect.
      await rollBack(on);
      throw error instanceof NotDone ? error : new NotDone((error as Error).message);
    }
    try {
      await on.commit();
    } catch (error) {
      await rollBack(on);
      throw error;
    }
    return result;
  };

  const rollBack = async (on: SqlConnection | null): Promise<void> => {
    try {
      if (on === null) throw new Error('there is no connection');
      await on.rollback();
    } catch {
      // The next operation reconnects.
      connection = null;
      on?.close();
    }
  };

  return {
    read: (from: string | readonly string[]) =>
      transaction(async (on) => {
        if (typeof from === 'string') return on.read(from);
        const balances: { [account: string]: number } = {};
        for (const account of from) balances[account] = await balanceOf(on, account);
        return balances;
      }),
    write: (key, value) => transaction((on) => on.write(key, value)).then(() => null),
    delete: (key: string) => transaction((on) => on.delete(key)).then(() => null),
    txn: (steps: readonly TransactionStep[]) =>
      transaction(async (on) => {
        const answer: TransactionStep[] = [];
        for (const [f, key, value] of steps) {
          if (f === 'r') answer.push([f, key, await on.read(key)]);
          else {
            await (f === 'w' ? on.write(key, value) : on.append(key, value));
            answer.push([f, key, value]);
          }
        }
        return answer;
      }),
    transfer: ({ from, to, amount }: Transfer) =>
      transaction(async (on) => {
        const left = (await balanceOf(on, from)) - amount;
        if (left < 0) throw new NotDone('insufficient funds');
        const changes: [string, number][] = [
          [from, left],
          [to, (await balanceOf(on, to)) + amount],
        ];
        // Write the accounts in a fixed order to avoid deadlocks between transfers.
        for (const [account, balance] of changes.sort(([a], [b]) => (a < b ? -1 : 1)))
          await on.write(accountRow(account), balance);
        return null;
      }),
    close: async () => (await connection)?.close(),
  };
}

const accountRow = (account: string): string => `account ${account}`;

async function balanceOf(on: SqlConnection, account: string): Promise<number> {
  return ((await on.read(accountRow(account))) as number | null) ?? OPENING_BALANCE;
}
