import { createNodeEngines } from '@surrealdb/node';
import { RecordId, Surreal } from 'surrealdb';
import { serializeCalls } from '../library.mjs';

export async function open(directory) {
  const db = new Surreal({ engines: createNodeEngines() });
  await db.connect(`surrealkv://${directory}/db?sync=every`);
  await db.use({ namespace: 'test', database: 'test' });
  await db.query('DEFINE TABLE IF NOT EXISTS kv');
  return serializeCalls({
    read: async (key) => JSON.parse((await db.select(new RecordId('kv', key)))?.v ?? 'null'),
    async write(key, value) {
      await db.upsert(new RecordId('kv', key)).content({ v: JSON.stringify(value) });
    },
    async delete(key) {
      await db.query('DELETE $id', { id: new RecordId('kv', key) });
    },
  });
}
