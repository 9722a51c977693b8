// The operations of NATS JetStream. Each trial has the stream that its workload needs.
import { setTimeout as sleep } from 'node:timers/promises';
import { jetstreamManager } from '@nats-io/jetstream';
import { Kvm } from '@nats-io/kv';
import { createInbox, headers, nanos, nuid } from '@nats-io/transport-node';
import { NotDone } from 'ordeal';

const BUCKET = 'data';
export const STREAM = `KV_${BUCKET}`;
const subjectOf = (key) => `$KV.${BUCKET}.${key}`;

const POLLED_MAX = 10;
const ATTEMPTS_MAX = 3;
const PUBLISH_TIMEOUT_MS = 300;
const HEARTBEAT_MS = 2000;
/** Ordeal waits for a job as long as for a failover, which is less than the default of 30 s. */
const ACK_WAIT_MS = 5000;
/** No jump of a clock may end the window in which a repeated message is recognized. */
const DUPLICATE_WINDOW_MS = 100 * 24 * 3600 * 1000;
/** The error codes for "wrong last sequence". */
const CONFLICTS = [10071, 10164];

export async function createStreams(manager, workload, replicas) {
  const add = (config) =>
    manager.streams.add({ name: STREAM, subjects: [subjectOf('>')], num_replicas: replicas, ...config });
  switch (workload) {
    case 'log':
      return add({ duplicate_window: nanos(DUPLICATE_WINDOW_MS) });
    // A bucket keeps at most 64 values of a key, so its watchers may miss some. This stream keeps all.
    case 'watch':
      return add({});
    case 'counter':
      return add({ allow_msg_counter: true, max_msgs_per_subject: 1 });
    case 'jobs':
      await add({ retention: 'workqueue' });
      await add({ name: 'done', subjects: ['done'], allow_direct: true });
      return manager.consumers.add(STREAM, {
        durable_name: 'work',
        ack_policy: 'explicit',
        ack_wait: nanos(ACK_WAIT_MS),
      });
    default:
      await new Kvm(manager.jetstream()).create(BUCKET, { replicas });
      return manager.streams.update(STREAM, { allow_atomic: true });
  }
}

const isConflict = (error) => CONFLICTS.includes(error.code);

/** A write has no effect if its condition was false, or if no server subscribed to its subject. */
function throwWriteError(error) {
  throw isConflict(error) || error.cause?.isNoResponders?.() ? new NotDone(error.message) : error;
}

function throwNotDone(error) {
  throw new NotDone(error.message);
}

function toHeaders(fields) {
  const result = headers();
  for (const [name, value] of Object.entries(fields)) result.set(name, String(value));
  return result;
}

/** The condition that a key still has this revision, for a message to any subject. */
const expectRevision = (key, revision) => ({
  'Nats-Expected-Last-Subject-Sequence': revision,
  'Nats-Expected-Last-Subject-Sequence-Subject': subjectOf(key),
});

export async function createClient(connection, { workload, options }) {
  const manager = await jetstreamManager(connection, { checkAPI: false });
  const stream = manager.jetstream();
  const bucket = await new Kvm(stream).open(BUCKET, { allow_direct: true });
  const context = { connection, manager, stream, bucket };
  const close = () => connection.close();
  if (options.registers === 'events') return { ...eventOperations(context), close };
  const keyValue = keyValueOperations(context);
  const counter = counterOperations(context);
  const jobs = jobOperations(context);
  if (workload === 'jobs') void work(context);
  return {
    ...keyValue,
    ...counter,
    ...jobs,
    ...logOperations(context),
    ...watchOperations(context),
    read: ({ counter, jobs }[workload] ?? keyValue).read,
    close,
  };
}

/** Any replica may answer a get. Its result counts only once a write that expects the same revision has succeeded. */
function keyValueOperations({ connection, stream, bucket }) {
  async function get(key) {
    const entry = await bucket.get(key).catch(throwNotDone);
    return { revision: entry?.revision ?? 0, value: entry?.operation === 'PUT' ? entry.json() : null };
  }

  async function read(key) {
    for (let attempt = 1; ; attempt++) {
      const { revision, value } = await get(key);
      try {
        await stream.publish(subjectOf(`confirm.${key}`), '', { headers: toHeaders(expectRevision(key, revision)) });
        return value;
      } catch (error) {
        if (!isConflict(error) || attempt === ATTEMPTS_MAX) throwNotDone(error);
      }
    }
  }

  /** ADR-50: "the entire batch either fails or succeeds", and its conditions are checked when it is committed. */
  async function publishBatch(messages) {
    const id = nuid.next();
    for (const [index, { subject, body, condition }] of messages.entries()) {
      const isLast = index === messages.length - 1;
      const batch = {
        'Nats-Batch-Id': id,
        'Nats-Batch-Sequence': index + 1,
        ...(isLast && { 'Nats-Batch-Commit': 1 }),
      };
      const options = { headers: toHeaders({ ...batch, ...condition }) };
      if (isLast) await stream.publish(subject, body, options).catch(throwWriteError);
      else if (index > 0) connection.publish(subject, body, options);
      else if ((await connection.request(subject, body, { ...options, timeout: 1000 }).catch(throwNotDone)).data.length)
        throw new NotDone('the batch was refused');
    }
  }

  return {
    read,
    write: (key, value) => bucket.put(key, JSON.stringify(value)).then((revision) => ({ revision }), throwWriteError),
    delete: (key) => bucket.delete(key).catch(throwWriteError),
    async cas(key, expected, value) {
      const current = await get(key);
      if (current.value !== expected) throw new NotDone('a read, which may be stale, found another value');
      await bucket.put(key, JSON.stringify(value), { previousSeq: current.revision }).catch(throwWriteError);
      return true;
    },
    async txn(steps) {
      const entries = new Map();
      const results = [];
      for (const [kind, key, value] of steps) {
        if (!entries.has(key)) entries.set(key, kind === 'w' ? {} : await get(String(key)));
        const entry = entries.get(key);
        if (kind !== 'r') {
          entry.value = kind === 'w' ? value : [...(entry.value ?? []), value];
          entry.isWritten = true;
        }
        results.push([kind, key, kind === 'r' ? entry.value : value]);
      }
      await publishBatch(
        [...entries].map(([key, { revision, value, isWritten }]) => ({
          subject: subjectOf(isWritten ? key : `confirm.${key}`),
          body: isWritten ? JSON.stringify(value) : '',
          condition: revision === undefined ? {} : expectRevision(key, revision),
        })),
      );
      return results;
    },
  };
}

/**
 * A register as the last event of an entity, with a subject for each kind of event. The subject of a condition "may
 * include wildcards" (docs.nats.io, "Headers").
 */
function eventOperations({ manager, stream }) {
  async function get(key) {
    const event = await manager.streams.getMessage(STREAM, { last_by_subj: subjectOf(`${key}.*`) }).catch(throwNotDone);
    return {
      value: event?.json() ?? null,
      ifUnchanged: { headers: toHeaders(expectRevision(`${key}.*`, event?.seq ?? 0)) },
    };
  }

  return {
    async read(key) {
      const { value, ifUnchanged } = await get(key);
      await stream.publish(subjectOf('confirm'), '', ifUnchanged).catch(throwNotDone);
      return value;
    },
    write: (key, value) => stream.publish(subjectOf(`${key}.set`), JSON.stringify(value)).catch(throwWriteError),
    async cas(key, expected, value) {
      const current = await get(key);
      if (current.value !== expected) throw new NotDone('a read, which may be stale, found another value');
      await stream
        .publish(subjectOf(`${key}.swapped`), JSON.stringify(value), current.ifUnchanged)
        .catch(throwWriteError);
      return true;
    },
  };
}

/** ADR-49: the acknowledgement "will include the value post-increment". A read adds 0, so it is a write too. */
function counterOperations({ stream }) {
  async function inc(key, amount) {
    const options = { headers: toHeaders({ 'Nats-Incr': `+${amount}` }) };
    return Number((await stream.publish(subjectOf(key), '', options).catch(throwWriteError)).val);
  }
  return { inc, read: (key) => inc(key, 0) };
}

/** A stream stores a message with the same `Nats-Msg-Id` only once, so an append is repeated after a timeout. */
function logOperations({ manager, stream }) {
  return {
    async append(key, message) {
      const body = JSON.stringify(message);
      const options = { msgID: nuid.next(), retries: 2, timeout: PUBLISH_TIMEOUT_MS };
      return (await stream.publish(subjectOf(key), body, options)).seq;
    },
    async poll(key, offset) {
      const messages = [];
      for (let seq = Math.max(1, offset); messages.length < POLLED_MAX;) {
        const message = await manager.streams.getMessage(STREAM, { seq, next_by_subj: subjectOf(key) });
        if (message === null) break;
        messages.push([message.seq, message.json()]);
        seq = message.seq + 1;
      }
      return messages;
    },
  };
}

/** The consumer that a bucket's watcher uses. Deliveries may be lost, so a gap in their numbers ends the feed. */
function watchOperations({ connection, manager }) {
  let feed;

  async function openFeed(from, to, after) {
    const opened = { from, to, after, events: [], deliveries: 0, heardAt: performance.now() };
    const inbox = createInbox();
    opened.subscription = connection.subscribe(inbox, {
      callback(error, message) {
        opened.error ??= error;
        if (opened.error) return;
        opened.heardAt = performance.now();
        if (message.headers?.code) {
          const isInStep = Number(message.headers.get('Nats-Last-Consumer')) === opened.deliveries;
          if (message.headers.code !== 100 || !isInStep) opened.error = new Error('the feed was interrupted');
          return;
        }
        const [revision, delivery] = message.reply.split('.').slice(-4).map(Number);
        const key = message.subject.slice(subjectOf('').length);
        if (delivery !== ++opened.deliveries) opened.error = new Error('a delivery was lost');
        else if (key >= from && key < to)
          opened.events.push([revision, key, message.data.length ? message.json() : null]);
      },
    });
    await manager.consumers.add(STREAM, {
      deliver_subject: inbox,
      deliver_policy: 'by_start_sequence',
      opt_start_seq: after + 1,
      ack_policy: 'none',
      idle_heartbeat: nanos(HEARTBEAT_MS),
      num_replicas: 1,
      mem_storage: true,
    });
    return opened;
  }

  return {
    async watch(from, to, after) {
      if (feed?.from !== from || feed.to !== to || feed.after !== after) {
        feed?.subscription.unsubscribe();
        feed = undefined;
        feed = await openFeed(from, to, after);
      }
      if (performance.now() - feed.heardAt > 2 * HEARTBEAT_MS) feed.error ??= new Error('no heartbeat');
      if (feed.error && feed.events.length === 0) {
        feed.from = undefined;
        throw feed.error;
      }
      feed.after = Math.max(after, ...feed.events.map(([revision]) => revision));
      return feed.events.splice(0);
    },
  };
}

/** A work queue delivers each job "at least once". Workers record their jobs in the stream `done`. */
function jobOperations({ manager, stream }) {
  return {
    submit: (job) => stream.publish(subjectOf('job'), JSON.stringify(job)).catch(throwWriteError),
    async read() {
      const jobs = [];
      for await (const message of await manager.direct.getBatch('done', { seq: 1, batch: 1_000_000 }))
        jobs.push(message.json());
      return jobs;
    },
  };
}

async function work({ connection, stream }) {
  while (!connection.isClosed()) {
    try {
      const consumer = await stream.consumers.get(STREAM, 'work');
      for await (const message of await consumer.fetch({ max_messages: 20, expires: 2000 })) {
        await stream.publish('done', message.data, { timeout: 1000 });
        message.ack();
      }
    } catch {
      await sleep(300);
    }
  }
}
