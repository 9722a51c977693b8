// The operations of a client, as SQL on the table `model`. Each value is JSON.
import { setTimeout as sleep } from 'node:timers/promises';
import { NotDone } from 'ordeal';

const SQLITE_BUSY = 5;
// "Leadership lost" is another code. The FAQ says that such a write has no effect, but the maintainers say that it may.
const NOT_LEADER = 10250;
const BUSY_RETRIES_MAX = 50;
const BUSY_DELAY_MS = 10;
const FIRST_BALANCE = 10;

const quote = (text) => `'${String(text).replaceAll("'", "''")}'`;
const quoteJson = (value) => quote(JSON.stringify(value));
const isBusy = (error) => (error.sqliteCode & 0xff) === SQLITE_BUSY;

/** A damaged value is an answer, which the checker must see. */
function decode(text) {
  try {
    return JSON.parse(text);
  } catch {
    return text;
  }
}

/** A write fails at once while another is in progress, so each client has to retry. */
async function retryWhileBusy(attempt) {
  for (let retries = 0; ; retries++) {
    try {
      return await attempt();
    } catch (error) {
      if (error.sqliteCode === NOT_LEADER) throw new NotDone(error.message);
      if (!isBusy(error)) throw error;
      if (retries === BUSY_RETRIES_MAX) throw new NotDone(error.message);
      await sleep(BUSY_DELAY_MS);
    }
  }
}

export function createOperations({ execute, selectText, close }, workload) {
  const lookUp = (key, initial) =>
    `coalesce((SELECT value FROM model WHERE key = ${quote(key)}), ${quoteJson(initial)})`;
  const select = async (key, initial = null) => decode(await selectText(lookUp(key, initial)));
  const upsert = (key, expression) => execute(`INSERT OR REPLACE INTO model VALUES (${quote(key)}, ${expression})`);
  const append = (key, value) => upsert(key, `json_insert(${lookUp(key, [])}, '$[#]', json(${quoteJson(value)}))`);
  const update = async (statement) => void (await retryWhileBusy(statement));
  /** A deposed leader may serve stale reads, but cannot commit. So what follows this write is not stale. */
  const writeBarrier = () => upsert('~barrier', 'random()');

  async function readFresh(query) {
    await update(writeBarrier);
    return retryWhileBusy(query);
  }

  /** A statement that changes nothing is a read, so it runs again after a barrier. */
  async function changeRow(sql) {
    const statement = () => execute(sql);
    return ((await retryWhileBusy(statement)) || (await readFresh(statement))) > 0;
  }

  const transact = (body) =>
    retryWhileBusy(async () => {
      let isCommitting = false;
      try {
        await execute('BEGIN');
        const result = await body();
        isCommitting = true;
        await execute('COMMIT');
        return result;
      } catch (error) {
        // No later statement may run in what is left of this transaction.
        await execute('ROLLBACK').catch(({ message }) => message.includes('no transaction is active') || close());
        throw isCommitting || isBusy(error) ? error : new NotDone(error.message);
      }
    });

  async function mapInOrder(items, run) {
    const results = [];
    for (const item of items) results.push(await run(item));
    return results;
  }

  async function runStep([kind, key, value]) {
    if (kind === 'r') return [kind, key, await select(key)];
    await (kind === 'append' ? append(key, value) : upsert(key, quoteJson(value)));
    return [kind, key, value];
  }

  const readBalances = (accounts) =>
    transact(async () =>
      Object.fromEntries(await mapInOrder(accounts, async (name) => [name, await select(name, FIRST_BALANCE)])),
    );

  return {
    read: (key) =>
      workload === 'bank' ? readBalances(key) : readFresh(() => select(key, { counter: 0, set: [] }[workload])),
    write: (key, value) => update(() => upsert(key, quoteJson(value))),
    cas: (key, expected, value) =>
      changeRow(
        `INSERT OR REPLACE INTO model SELECT ${quote(key)}, ${quoteJson(value)}
         WHERE ${lookUp(key, null)} = ${quoteJson(expected)}`,
      ),
    delete: (key) => changeRow(`DELETE FROM model WHERE key = ${quote(key)}`),
    async scan(from, to) {
      const rows = `SELECT key, value FROM model WHERE key >= ${quote(from)} AND key < ${quote(to)} ORDER BY key`;
      const list = `(SELECT json_group_array(json_array(key, json(value))) FROM (${rows}))`;
      return decode(await readFresh(() => selectText(list)));
    },
    inc: (key, amount) => update(() => upsert(key, `${lookUp(key, 0)} + ${amount}`)),
    add: (key, value) => update(() => append(key, value)),
    enqueue: (key, value) => update(() => append(key, value)),
    dequeue: (key) =>
      transact(async () => {
        const [first = null, ...rest] = await select(key, []);
        await (first === null ? writeBarrier() : upsert(key, quoteJson(rest)));
        return first;
      }),
    async txn(steps) {
      if (steps.every(([kind]) => kind === 'r')) await update(writeBarrier);
      return transact(() => mapInOrder(steps, runStep));
    },
    transfer: ({ from, to, amount }) =>
      transact(async () => {
        const balance = await select(from, FIRST_BALANCE);
        if (balance < amount) throw new Error('insufficient funds');
        await upsert(from, balance - amount);
        await upsert(to, (await select(to, FIRST_BALANCE)) + amount);
      }),
    close,
  };
}
