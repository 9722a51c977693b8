/** A real Redis with a password and TLS, and commands that a test can watch and kill. */

import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { Redis } from 'ioredis';
import { afterAll, afterEach } from 'vitest';
import { COMMAND } from '../../cli/command.ts';
import { createServerFolder, findFreePort, PASSWORD } from '../../systems/existing/servers.ts';
import { until } from '../../until.ts';

export async function queueMachines() {
  const { folder, cert, key } = createServerFolder();
  const port = await findFreePort();
  const tlsPort = await findFreePort();
  const settings = {
    bind: '127.0.0.1',
    port,
    requirepass: PASSWORD,
    appendonly: 'yes',
    'tls-port': tlsPort,
    'tls-cert-file': cert,
    'tls-key-file': key,
    'tls-auth-clients': 'no',
  };
  const words = Object.entries(settings).flatMap(([name, value]) => [`--${name}`, String(value)]);
  const serve = (): ChildProcess => spawn('redis-server', words, { cwd: folder, stdio: 'ignore' });
  const kill = async (child: ChildProcess) => child.kill('SIGKILL') && (await once(child, 'exit'));
  let server = serve();
  const redis = new Redis({ host: '127.0.0.1', port, password: PASSWORD, maxRetriesPerRequest: null }).on(
    'error',
    () => {},
  );
  await redis.ping();
  const children: ChildProcess[] = [];
  afterEach(() => Promise.all(children.splice(0).map(kill)));
  afterAll(async () => {
    redis.disconnect();
    await kill(server);
  });

  const start = (cwd: string, ...given: readonly string[]) => {
    const child = spawn(process.execPath, [COMMAND, ...given], { cwd });
    children.push(child);
    const said = { out: '', err: '' };
    child.stdout.on('data', (text) => (said.out += text));
    child.stderr.on('data', (text) => (said.err += text));
    const ended = once(child, 'close').then(([code]) => ({ code, ...said }));
    return {
      child,
      ended,
      says: (text: string) => until(() => said.err.includes(text), `${given[0]} to say "${text}"`),
    };
  };
  const login = `:${encodeURIComponent(PASSWORD)}@127.0.0.1`;
  return {
    folder,
    redis,
    start,
    url: `redis://${login}:${port}`,
    tlsUrl: `rediss://${login}:${tlsPort}?cacert=${cert}`,
    async restartRedis() {
      await kill(server);
      server = serve();
      await redis.ping();
    },
    async completedJobs(): Promise<number> {
      const [completed] = await redis.keys('*:completed');
      return completed === undefined ? 0 : redis.zcard(completed);
    },
  };
}
