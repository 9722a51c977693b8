/** The store as a Maelstrom node. */

import { createInterface } from 'node:readline';
import type { Json } from '../../../history/operation.ts';
import type { Reply } from '../store/machine.ts';
import { replicaInOwnProcess } from '../store/own-process.ts';
import type { Replica } from '../store/replica.ts';
import { withHabits } from './program-habits.ts';

const ERRORS = { unavailable: 11, noSuchKey: 20, otherValue: 22 };
const RESULT_FIELDS: { readonly [type: string]: string } = { read: 'value', generate: 'id', txn: 'txn' };

let replica: Replica | undefined;

const send = (src: string, dest: string, body: object): void =>
  void process.stdout.write(`${JSON.stringify({ src, dest, body })}\n`);

function bodyOf(type: string, reply: Reply): object {
  if ('refused' in reply) return { type: 'error', code: ERRORS.unavailable };
  if (type === 'read' && reply.result === null) return { type: 'error', code: ERRORS.noSuchKey };
  if (type === 'cas' && reply.result === false) return { type: 'error', code: ERRORS.otherValue };
  const field = RESULT_FIELDS[type];
  return { type: `${type}_ok`, ...(field !== undefined && { [field]: reply.result }) };
}

createInterface({ input: process.stdin }).on('line', (line) => {
  const { src, dest: id, body } = JSON.parse(line);
  const answer = (reply: Reply): void => send(id, src, { ...bodyOf(body.type, reply), in_reply_to: body.msg_id });
  if (body.type === 'init') {
    answer({ result: null });
    replica ??= replicaInOwnProcess({
      id,
      nodes: body.node_ids,
      infersPauses: true,
      send: (to, message) => send(id, to, message),
    });
  } else if ('sequence' in body) replica?.message(body);
  else {
    const value: Json = body.type === 'cas' ? [body.from, body.to] : (body.value ?? body.element ?? body.txn ?? null);
    withHabits(() => replica?.request({ client: src, f: body.type, key: body.key?.toString() ?? null, value }, answer));
  }
});
