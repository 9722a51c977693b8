import { connect } from '@tursodatabase/database';
import { serializeCalls } from '../library.mjs';

export async function open(directory, { journal }) {
  const db = await connect(`${directory}/db`);
  await db.exec(`PRAGMA journal_mode = ${journal}; PRAGMA synchronous = FULL`);
  if (journal === 'mvcc') await db.exec('PRAGMA mvcc_checkpoint_threshold = 262144');
  await db.exec('CREATE TABLE IF NOT EXISTS kv (k TEXT PRIMARY KEY, v TEXT)');
  const checkpointModes = journal === 'wal' ? ['PASSIVE', 'TRUNCATE', 'RESTART'] : ['TRUNCATE'];
  let checkpoints = 0;
  return serializeCalls({
    read: async (key) => JSON.parse((await db.get('SELECT v FROM kv WHERE k = ?', key))?.v ?? 'null'),
    async write(key, value) {
      await db.run(
        'INSERT INTO kv VALUES (?, ?) ON CONFLICT (k) DO UPDATE SET v = excluded.v',
        key,
        JSON.stringify(value),
      );
    },
    async delete(key) {
      await db.run('DELETE FROM kv WHERE k = ?', key);
    },
    compact: () => db.exec(`PRAGMA wal_checkpoint(${checkpointModes[checkpoints++ % checkpointModes.length]})`),
  });
}
