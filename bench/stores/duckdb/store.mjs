import { DuckDBInstance } from '@duckdb/node-api';
import { serializeCalls } from '../library.mjs';

export async function open(directory) {
  const db = await DuckDBInstance.create(`${directory}/db`, {
    threads: '1',
    checkpoint_threshold: '256KB',
    autoinstall_known_extensions: 'false',
  });
  const connection = await db.connect();
  const checkpointer = await db.connect();
  await connection.run('CREATE TABLE IF NOT EXISTS kv (k TEXT PRIMARY KEY, v TEXT)');
  return {
    ...serializeCalls({
      async read(key) {
        const result = await connection.runAndReadAll('SELECT v FROM kv WHERE k = $1', [key]);
        return JSON.parse(result.getRows()[0]?.[0] ?? 'null');
      },
      async write(key, value) {
        await connection.run('INSERT OR REPLACE INTO kv VALUES ($1, $2)', [key, JSON.stringify(value)]);
      },
      async delete(key) {
        await connection.run('DELETE FROM kv WHERE k = $1', [key]);
      },
    }),
    ...serializeCalls({
      async compact() {
        await checkpointer.run('CHECKPOINT');
      },
    }),
  };
}
