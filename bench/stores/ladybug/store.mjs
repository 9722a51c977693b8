import { Connection, Database } from '@ladybugdb/core';

const BUFFER_BYTES = 2 ** 28;
const DATABASE_BYTES_MAX = 2 ** 30;
const CHECKPOINT_BYTES = 2 ** 18;
const REFUSES_TORN_LOG = false;

export function open(directory) {
  const db = new Database(
    `${directory}/db`,
    BUFFER_BYTES,
    true,
    false,
    DATABASE_BYTES_MAX,
    true,
    CHECKPOINT_BYTES,
    REFUSES_TORN_LOG,
  );
  const connection = new Connection(db, 1);
  const query = (text, parameters) => {
    const result = parameters
      ? connection.executeSync(connection.prepareSync(text), parameters)
      : connection.querySync(text);
    const rows = result.getAllSync();
    result.close();
    return rows;
  };
  query('CREATE NODE TABLE IF NOT EXISTS kv (k STRING PRIMARY KEY, v STRING)');
  return {
    read: (key) => JSON.parse(query('MATCH (n:kv {k: $k}) RETURN n.v AS v', { k: key })[0]?.v ?? 'null'),
    write(key, value) {
      query('MERGE (n:kv {k: $k}) SET n.v = $v', { k: key, v: JSON.stringify(value) });
    },
    delete(key) {
      query('MATCH (n:kv {k: $k}) DELETE n', { k: key });
    },
    compact: () => query('CHECKPOINT'),
  };
}
