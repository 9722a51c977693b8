// Describes store.c and the stores in test/series/stacks/store/, compiled as ./store. Their keys are numbers.
import net from 'node:net';
import { defineSystem, NotDone } from 'ordeal';

const keys = [];
const numberOf = (key) => keys.indexOf(key) + 1 || keys.push(key);

export default defineSystem({
  name: 'forgetful',
  nodes: 1,
  command: ({ port }) => ['./store', port],
  client: ({ host, port }) => {
    const ask = (line) =>
      new Promise((resolve, reject) => {
        const socket = net.connect(port, host).on('error', reject);
        socket.on('data', (bytes) => resolve(JSON.parse(bytes) || null)).write(`${line}\n`);
      });
    return {
      read: (key) => ask(numberOf(key)),
      async write(key, value) {
        if ((await ask(`${numberOf(key)} ${JSON.stringify(value)}`)) === 'too large') throw new NotDone('too large');
      },
    };
  },
});
