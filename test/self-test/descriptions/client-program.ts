/** The client of the system in YAML. */

import { createInterface } from 'node:readline';
import { call, methods, Refusal, resultIn } from './client.ts';
import { serverFor } from './independent.ts';

const send = (message: object): void => void process.stdout.write(`${JSON.stringify(message)}\n`);

send({ ready: methods });
createInterface({ input: process.stdin }).on('line', async (line) => {
  const { id, url, urls, client, f, args } = JSON.parse(line);
  try {
    const returned = await call(serverFor(url, urls), String(client), f, args);
    send({ id, ok: returned instanceof Response ? await resultIn(returned) : (returned ?? null) });
  } catch (error) {
    send({ id, [error instanceof Refusal ? 'fail' : 'unknown']: String(error) });
  }
});
