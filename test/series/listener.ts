import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';

// Several test files may share this process, so none of them closes the listener.
const listener = createServer((socket) => socket.destroy()).unref();
await once(listener.listen(0, '127.0.0.1'), 'listening');

/** The address for a store that lives inside its client. Ordeal checks that something listens there. */
export const LISTENER_URL = `http://127.0.0.1:${(listener.address() as AddressInfo).port}`;
