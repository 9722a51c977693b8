/**
 * Asks gdb for stacks, through its machine interface ("GDB/MI" in its manual).
 *
 * The tracer takes a new connection at each stop, and gdb would load all libraries again for each. So gdb connects
 * once, to a relay here, and sees one thread whose registers and memory keep changing.
 */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import net from 'node:net';
import { createInterface } from 'node:readline';
import { NEW_PROCESS_GROUP } from '../../runtime/platform.ts';

export interface GdbFrame {
  readonly address: number;
  /** Empty without a symbol. */
  readonly name: string;
  /** Without line tables, there is no file, and the line is 0. */
  readonly file: string | undefined;
  readonly line: number;
}

const FRAMES_MAX = 128;
/** Rust's v0 symbols give names such as "std[e28293b1aa0f68bd]::fs::File". */
const CRATE_HASH = /(?<=\w)\[[\da-f]+\](?=::)/g;
/** gdb passes over a setting that its version lacks. */
const SETTINGS = [
  // It runs no script that comes with a program, and downloads nothing.
  'auto-load off',
  'debuginfod enabled off',
  'index-cache enabled off',
  // It reads code from this machine's files, and remembers no other memory.
  'sysroot',
  'trust-readonly-sections on',
  'stack-cache off',
  'code-cache off',
  // The tracer then answers for the thread that has stopped, and speaks to each gdb in the same way.
  'remote threads-packet off',
  'remote noack-packet off',
  'remotetimeout 600',
  'print frame-arguments none',
];

export class Gdb {
  readonly #process;
  readonly #lines: AsyncIterator<string>;
  readonly #relay = net.createServer();
  #toGdb: net.Socket | undefined;
  #toTracer: net.Socket | undefined;

  constructor(program: string, executable: string) {
    const settings = SETTINGS.flatMap((setting) => ['-iex', `set ${setting}`]);
    this.#process = spawn(program, ['-nx', '-q', '--interpreter=mi', ...settings, executable], {
      stdio: ['pipe', 'pipe', 'ignore'],
      env: { ...process.env, DEBUGINFOD_URLS: '' },
      ...NEW_PROCESS_GROUP,
    });
    this.#lines = createInterface(this.#process.stdout)[Symbol.asyncIterator]();
    for (const emitter of [this.#process, this.#process.stdin, this.#relay]) emitter.on('error', () => this.close());
    this.#relay.once('connection', (socket) => {
      this.#toGdb = socket.on('data', (bytes) => this.#toTracer?.write(bytes)).on('error', () => this.close());
    });
  }

  /** `socket` is that of a stop, which ends with this call. Rejects if gdb fails. */
  async readStack(socket: string): Promise<GdbFrame[]> {
    this.#toTracer = net
      .connect(socket)
      .on('data', (bytes) => this.#toGdb?.write(bytes))
      .on('error', () => this.close());
    try {
      if (this.#toGdb === undefined) await this.#connect(`${socket}${this.#process.pid}`);
      // The command had another name before gdb 11.
      else await this.#ask('maintenance flush register-cache').catch(() => this.#ask('flushregs'));
      return parseFrames(await this.#ask(`-stack-list-frames 0 ${FRAMES_MAX - 1}`));
    } finally {
      this.#toTracer.destroy();
    }
  }

  close(): void {
    this.#process.kill('SIGKILL');
    this.#relay.close();
    this.#toGdb?.destroy();
  }

  async #connect(relayPath: string): Promise<void> {
    await once(this.#relay.listen(relayPath), 'listening');
    await this.#ask(`target remote ${relayPath}`);
  }

  /** Returns the command's result record. */
  async #ask(command: string): Promise<string> {
    this.#process.stdin.write(`${command}\n`);
    for (let next = await this.#lines.next(); !next.done; next = await this.#lines.next()) {
      if (next.value.startsWith('^error')) throw new Error(`gdb refused "${command}": ${next.value}`);
      if (next.value.startsWith('^')) return next.value;
    }
    throw new Error('gdb has ended');
  }
}

function parseFrames(record: string): GdbFrame[] {
  const frames: Map<string, string>[] = [];
  for (const [, field = '', value = ''] of record.matchAll(/(\w+)="((?:[^"\\]|\\.)*)"/g)) {
    if (field === 'level') frames.push(new Map());
    frames.at(-1)?.set(field, unescapeString(value));
  }
  return frames.map((fields) => ({
    address: Number(fields.get('addr')),
    name:
      fields
        .get('func')
        ?.replace(/^\?\?$/, '')
        .replace(CRATE_HASH, '') ?? '',
    file: fields.get('fullname') ?? fields.get('file'),
    line: Number(fields.get('line') ?? 0),
  }));
}

/** gdb writes the bytes of a character beyond ASCII in octal. */
function unescapeString(text: string): string {
  const decodeOctal = (escapes: string): string =>
    String(
      Buffer.from(
        escapes
          .slice(1)
          .split('\\')
          .map((digits) => Number.parseInt(digits, 8)),
      ),
    );
  return text.replace(/(?:\\[0-7]{3})+|\\(.)/g, (escapes, character?: string) => character ?? decodeOctal(escapes));
}
