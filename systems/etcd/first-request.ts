/** Waits until an etcd cluster serves the trial's keys, or says why it does not. */

import { setTimeout as wait } from 'node:timers/promises';
import type { Cluster, Node } from '../define/system.ts';
import { describeWithRemedy, type Remedies } from '../remedy.ts';
import { askGateway, base64 } from './gateway.ts';

/**
 * How long a trial waits for all members. After that a majority is enough, since a user's cluster may have a member
 * down.
 */
const PATIENCE_MS = 10_000;
/** How long it waits for a majority of the members that it started itself. */
const START_MS = 50_000;
const ANSWER_MS = 3000;
/** Errors of a member that is down or has no leader yet. Waiting does not mend any other. */
const TRANSIENT = /refused|timed out|deadline|leader|not capable|UNREACH|ETIMEDOUT|HTTP 50[234]/;
const REMEDIES: Remedies = [
  [/CommonName of client/, 'set ETCDCTL_CERT to a certificate without a common name, and ETCDCTL_USER=name:password'],
  [/user name is empty|authentication failed/, 'set ETCDCTL_USER=name:password'],
  [/authentication is not enabled/, 'unset ETCDCTL_USER'],
  [/permission denied/, 'set ETCDCTL_USER=name:password to a user who may read and write the prefix "ordeal_"'],
  [/bad certificate|certificate required/, 'set ETCDCTL_CERT and ETCDCTL_KEY'],
  [/self.signed|unable to (?:verify|get)/, 'set ETCDCTL_CACERT to the certificate of its authority'],
  [
    /EPROTO|TLS connection|hang up|ECONNRESET|HTTPS server/,
    'check whether it speaks http:// or https://; if it asks for a certificate, set ETCDCTL_CERT and ETCDCTL_KEY',
  ],
];

export async function untilServing({ nodes, options }: Cluster): Promise<void> {
  const began = performance.now();
  const isOurs = options.url === '';
  for (;;) {
    const answers = await Promise.all(nodes.map(tryRead));
    if (new Set(answers.flatMap(({ cluster }) => cluster ?? [])).size > 1)
      throw new Error('the addresses belong to different etcd clusters');
    const problems = answers.flatMap(({ problem }) => problem ?? []);
    if (problems.length === 0) return;
    const lasting = problems.find((problem) => !TRANSIENT.test(problem));
    if (lasting !== undefined && !isOurs) throw new Error(lasting);
    const waitedMs = performance.now() - began;
    if (problems.length < nodes.length / 2 && waitedMs > PATIENCE_MS) return;
    if (waitedMs > (isOurs ? START_MS : PATIENCE_MS)) throw new Error(problems.join('; '));
    await wait(50);
  }
}

/** A linearizable read needs a leader, and the login that the clients will use. */
async function tryRead(node: Node): Promise<{ readonly cluster?: string; readonly problem?: string }> {
  try {
    const key = base64(`${node.trial}-`);
    const { header } = await askGateway<{ header: { cluster_id: string } }>(node, 'kv/range', { key }, ANSWER_MS);
    return { cluster: header.cluster_id };
  } catch (error) {
    return { problem: `${node.url}: ${describeWithRemedy(error, REMEDIES)}` };
  }
}
