// Describes store.c, compiled as ./store.
import net from 'node:net';
import { defineSystem } from 'ordeal';

export default defineSystem({
  name: 'checkpointer',
  nodes: 1,
  command: ({ directory, port }) => ['./store', directory, port],
  client: ({ host, port }) => {
    const ask = (line) =>
      new Promise((resolve, reject) => {
        const socket = net.connect(port, host).on('error', reject);
        socket.on('close', () => reject(new Error('closed without an answer')));
        socket.on('data', (bytes) => resolve(Number(bytes) || null)).write(`${line}\n`);
      });
    return {
      read: (key) => ask(key),
      write: async (key, value) => void (await ask(`${key} ${value}`)),
    };
  },
});
