import { connect } from 'node:net';

async function ask({ host, port }, ...request) {
  const socket = connect(port, host);
  socket.write(`${JSON.stringify(request)}\n`);
  let answer = '';
  for await (const piece of socket) {
    answer += piece;
    if (answer.endsWith('\n')) return JSON.parse(answer);
  }
  throw Object.assign(new Error('no answer'), { code: 'ECONNRESET' });
}

// biome-ignore lint/style/noDefaultExport: a system file has one
export default {
  name: 'hasty',
  nodes: 1,
  options: { answers: ['late', 'early'] },
  command: ({ port, directory, options }) => ['python3', '-S', './hasty-store.py', port, directory, options.answers],
  client: (node) => ({
    read: (key) => ask(node, key, null),
    write: async (key, value) => void (await ask(node, key, value)),
  }),
};
