import { fileURLToPath } from 'node:url';
import { defineSystem } from '../../../../systems/define/system.ts';

const SERVER = fileURLToPath(new URL('journal-server.mjs', import.meta.url));
const upgraded = new Set<string>();

export const journal = defineSystem({
  name: 'journal',
  nodes: 1,
  options: { sync: ['always', 'never'], retry: false, next: ['1.1', '2'] },
  command: ({ port, options, trial }) => [
    process.execPath,
    SERVER,
    port,
    options.sync,
    upgraded.has(trial) ? options.next : 1,
  ],
  client: ({ url, options }) => ({
    append(key, message) {
      const send = () => fetch(`${url}/append/${key}/${message}`, { method: 'POST' });
      return options.retry ? send().catch(send) : send();
    },
    poll: (key, offset) => fetch(`${url}/poll/${key}/${offset}`),
  }),
  faults: {
    upgrade: {
      async inject({ node, kill, restart }) {
        await kill(node);
        upgraded.add(node.trial);
        await restart(node);
      },
      evidence: async ({ node, options }) => (await (await fetch(`${node.url}/version`)).json()) === options.next,
    },
  },
});
