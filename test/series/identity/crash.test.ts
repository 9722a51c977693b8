import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import type { Anomaly, Verdict } from '../../../checker/verdict.ts';
import type { CrashDigests } from '../../../history/crashes/digest.ts';
import { because, type Reason } from '../../../history/reasons/reason.ts';
import type { Fingerprint } from '../../../history/store/nightly-run.ts';
import { describeUnexpectableCrashes } from '../../../reports/nightly/expected.ts';
import { ordealDirectory } from '../../../runtime/compiled.ts';
import { learnSecrets } from '../../../runtime/secrets/mask.ts';
import { isRecurrence } from '../../../series/identity/compare.ts';
import { crashDigestsOf } from '../../../series/identity/crash.ts';
import { fingerprintOf } from '../../../series/identity/fingerprint.ts';
import { identifyAnomaly } from '../../../series/identity/identify.ts';
import { digestNativeStack } from '../../../series/stacks/identify-crashes.ts';
import { maskVerdict } from '../../../trial/masking/record.ts';
import { toSanitizerAnomaly } from '../../../trial/verdict/sanitizer-reports.ts';
import { addCrashCause } from '../../../world/lifecycle/crash-cause.ts';
import { scratchDirectory } from '../../history/scratch.ts';
import { areExcused } from '../failure/records.ts';
import { buildItem, buildNightlyRun } from '../nightly/records.ts';

const toAnomaly = (codedReason: Reason, digests: CrashDigests = {}) =>
  ({ violation: 'crash', shape: 'crash', core: [], facts: { codedReason, ...digests } }) as unknown as Anomaly;
const toVerdict = (anomaly: Anomaly) =>
  ({ outcome: 'violation', anomalies: [anomaly], keys: [] }) as unknown as Verdict;
const fingerprint = (verdict: Verdict) => fingerprintOf(verdict, { system: 'db', storeKey: 'db' }) as Fingerprint;
const record = (anomaly: Anomaly): Fingerprint => fingerprint(maskVerdict(toVerdict(anomaly)));

function crash(output: string, name = 'exit code 1', digests: CrashDigests = {}): Anomaly {
  const reason = because('node-exited', { node: 'n1', name, cause: '' });
  return toAnomaly(addCrashCause(reason, output.split('\n')), digests);
}

const idOf = (output: string): string => record(crash(output)).id;

function writeSource(name: string, text: string): string {
  const file = join(scratchDirectory(), name);
  writeFileSync(file, text);
  return file;
}

const OUTPUTS = {
  'Node.js': 'Error: WHAT\n    at open (node:fs:573:18)\n    at WHERE (DIR/a.mjs:NUM:28)\n\nNode.js v20.20.2',
  'Node.js, with a class of its own': 'CLASS: WHAT\n    at WHERE (DIR/a.mjs:NUM:28) {\n  code: 3\n}\nNode.js v20.2.2',
  'Node.js, in two lines': 'Error: cannot go on:\nWHAT\n    at WHERE (DIR/a.mjs:NUM:28)',
  Python: 'Traceback (most recent call last):\n  File "DIR/a.py", line NUM, in WHERE\nCLASSError: WHAT: DIR/log',
  'Python, by assert':
    'Traceback (most recent call last):\n  File "DIR/a.py", line NUM, in WHERE\n    assert WHAT\nAssertionError',
  Go: 'panic: WHAT\n\ngoroutine NUM [running]:\nmain.(*Log).WHERE.funcNUM({0xcNUM})\n\tDIR/a.go:NUM +0x25\nexit status 2',
  Rust: "thread 'main' (NUM) panicked at src/WHERE.rs:NUM:37:\nWHAT\nnote: run with `RUST_BACKTRACE=1`",
  'Rust, with a full backtrace':
    "thread 'main' panicked at WHERE.rs:NUM:3:\nWHAT\nstack backtrace:\n  9: start\n          at ./csu/start.c:360:3",
  'Rust before 1.73': "thread 'main' panicked at 'WHAT', src/WHERE.rs:NUM:37\nnote: run with `RUST_BACKTRACE=1`",
  Java: 'Exception in thread "t-NUM" java.lang.IllegalStateException: WHAT\n\tat A.lambda$WHERE$NUM(A.java:NUM)',
  C: "store: DIR/a.c:NUM: WHERE: Assertion `WHAT' failed.\nAborted (core dumped)",
  'C with musl': 'Assertion failed: WHAT (DIR/a.c: WHERE: NUM)',
  'an unknown runtime': 'WHERE gives up: WHAT',
  'a program that says goodbye': 'FATAL WHERE: WHAT\nshutting down',
  'a program that prints its usage': `Error: WHERE: WHAT\nUsage:\n  demo\n\nFlags:${'\n  -v  verbose'.repeat(30)}`,
  'a program that survived an exception': 'Error: reset\n    at serve (DIR/a.mjs:NUM:28)\nWHERE gives up: WHAT',
};

describe.each(Object.entries(OUTPUTS))('a crash of %s, without its source,', (_, template) => {
  function identify(changes: Record<string, string> = {}): string {
    const usual = { WHAT: 'entry NUM is torn', CLASS: 'Corrupt', WHERE: 'load', DIR: '/app', NUM: '7', LOG: 'served' };
    let output = `${'INFO LOG\n'.repeat(6)}${template}`;
    for (const [name, value] of Object.entries({ ...usual, ...changes })) output = output.replaceAll(name, value);
    expect(record(crash(output)).identifiedBy).not.toBe('exit');
    return idOf(output);
  }

  it('keeps its id with other lines, values, folders and logs', () => {
    expect(identify({ NUM: '1234', DIR: '/home/my work/store', LOG: 'elected' })).toBe(identify());
  });

  it('differs from one with another error, or in another place', () => {
    expect(new Set([identify(), identify({ WHAT: 'no room', CLASS: 'Full' }), identify({ WHERE: 'save' })]).size).toBe(
      3,
    );
  });
});

describe('a crash with a stack', () => {
  it('has one id, wherever a record was torn', () => {
    const whole = '{"key":"k1","value":[true,12]}';
    const ids = Array.from(whole, (_, length) => {
      try {
        return JSON.parse(whole.slice(0, length));
      } catch (error) {
        return idOf(`${error}\n    at JSON.parse (<anonymous>)\n    at load (/app/a.mjs:2:28)`);
      }
    });
    expect(new Set(ids).size).toBe(1);
  });

  it('is told from another in its function by its statement, and not by its message or line', () => {
    const identify = (message: string, line: number, padding = '') =>
      idOf(
        `Error: ${message}\n    at load (${writeSource('a.mjs', `${padding}throw torn(x);\nthrow full(x);`)}:${line}:1)`,
      );
    expect(identify('banana', 3, '\n\n')).toBe(identify('apple', 1));
    expect(identify('apple', 2)).not.toBe(identify('apple', 1));
  });

  it.each([
    ['a.mjs', 'Error [InternalError]: WHAT\n    at load (FILE:1:1)', 2],
    ['a.mjs', 'SqliteError: WHAT\n    at load (FILE:1:1)', 2],
    ['a.py', 'Traceback (most recent call last):\n  File "FILE", line 1, in load\nsqlite3.DatabaseError: WHAT', 2],
    ['a.mjs', 'SyntaxError: WHAT\n    at load (FILE:1:1)', 1],
    [
      'a.py',
      'Traceback (most recent call last):\n  File "FILE", line 1, in load\njson.decoder.JSONDecodeError: WHAT',
      1,
    ],
  ])('keeps the message of a library, but not that of the language (%#)', (name, trace, count) => {
    const output = trace.replace('FILE', writeSource(name, 'db = open(path)'));
    const ids = ['log 1 is empty', 'log 2 is empty', 'no index'].map((what) => idOf(output.replace('WHAT', what)));
    expect(new Set(ids).size).toBe(count);
  });

  it('is told apart by the callers of the functions that report it', () => {
    const identify = (caller: string) =>
      idOf(
        [
          'TypeError: x',
          ...['die', 'flush', 'logFatal', 'check', caller].map((name) => `    at ${name} (/a.js:1:1)`),
        ].join('\n'),
      );
    expect(identify('load')).not.toBe(identify('save'));
  });

  it('is told from another bare abort or panic in its function by the code that leads to it', () => {
    const writeChecks = (name: string, end: string, comment = '') =>
      writeSource(
        name,
        ['read', 'parse'].map((call) => `err = ${call}()\nif (err) {\n${comment}\n${end}\n}`).join('\n'),
      );
    const inGo = (line: number, comment?: string) =>
      idOf(
        `panic: x\ngoroutine 1 [running]:\nmain.load()\n\t${writeChecks('a.go', 'panic(err)', comment)}:${line} +0x25`,
      );
    const inC = (line: number) =>
      digestNativeStack([{ function: 'load', file: writeChecks('a.c', 'abort();'), line }], { signal: 'SIGABRT' }, {});
    expect(inGo(4)).not.toBe(inGo(9));
    expect(inGo(4)).toBe(inGo(4, '// Give up.'));
    expect(inC(4)).not.toEqual(inC(9));
  });

  it.each([
    'Traceback (most recent call last):\n  File "/a.py", line 1, in WHERE\nKeyError: WHAT\n\nThe above exception was the direct cause of the following exception:\n\nTraceback (most recent call last):\n  File "/a.py", line 9, in serve\nStoreError: WHAT',
    'StoreError: WHAT\n    at serve (/a.js:1:1)\n    at loop (/a.js:2:1)\n    at start (/a.js:3:1) {\n  [cause]: TypeError: WHAT\n      at WHERE (/a.js:4:1)\n}',
  ])('is told apart by the error that it wraps (%#)', (template) => {
    const identify = (where: string, what: string) => idOf(template.replace('WHERE', where).replaceAll('WHAT', what));
    expect(identify('load', 'apple')).not.toBe(identify('save', 'apple'));
    expect(identify('load', 'apple')).toBe(identify('load', 'banana'));
  });

  it('has one id if the store repeats the message after it', () => {
    const identify = (message: string) => idOf(`SyntaxError: ${message}\n    at load (/a.js:1:1)\nfatal: ${message}`);
    expect(identify('Unterminated string')).toBe(identify('Unexpected end'));
  });

  it.each([
    () => `thread 'main' panicked at ${writeSource('a.rs', 'fn die(why: &str) {\n  panic!("{why}");')}:2:5:\nWHAT`,
    () => "fatal: WHAT\nstore: a.c:3: die: Assertion `0' failed.",
    () => "fatal: WHAT\nstore: a.c:3: check: Assertion `ok' failed.",
    () =>
      `panic: WHAT\ngoroutine 1 [running]:\nmain.must()\n\t${writeSource('a.go', 'panic(err)')}:1\nmain.main()\n\t/a.go:9`,
  ])('keeps its message if it names only the function that reports every failure (%#)', (print) => {
    expect(idOf(print().replace('WHAT', 'torn'))).not.toBe(idOf(print().replace('WHAT', 'full')));
  });

  it('keeps its last line if main exits, even one that does not read like an error', () => {
    const stack = [{ function: 'main', file: writeSource('a.c', 'if (run()) exit(1);'), line: 1 }];
    const identify = (line: string) => digestNativeStack(stack, { exitCode: 1 }, crashDigestsOf(crash(line)));
    expect(identify('the checksums differ')).not.toEqual(identify('the table is full'));
  });

  it('keeps its message if main gives up', () => {
    const trace = `\ngoroutine 1 [running]:\nmain.main()\n\t${writeSource('a.go', 'panic(err)')}:1 +0x25`;
    expect(idOf(`panic: torn${trace}`)).not.toBe(idOf(`panic: full${trace}`));
  });

  it('in a node file has one id in both worlds', () => {
    const traceIn = (host: string) =>
      `Error: torn\n    at load (/app/a.mjs:2:28)\n    at run (${ordealDirectory()}/dist/${host}:1:1)`;
    const simulated = addCrashCause(
      because('node-threw', { node: 'n1', cause: 'torn' }),
      traceIn('thread.mjs').split('\n'),
    );
    expect(idOf(`${traceIn('node.mjs')}\ncrashed: torn`)).toBe(record(toAnomaly(simulated)).id);
  });

  it('in Rust differs by its function, wherever that stands, and with or without a backtrace', () => {
    const source = 'fn load() {\n  a.unwrap();\n}\npub(crate) async fn save() {\n  // like fn load\n  a.unwrap();\n}';
    const panic = (line: number, padding = '') =>
      `thread 'main' panicked at ${writeSource('log.rs', padding + source)}:${line}:5:\nno value`;
    expect(idOf(`${panic(4, '\n\n')}\nstack backtrace:\n  1: run\n          at ./src/run.rs:3:1`)).toBe(idOf(panic(2)));
    expect(idOf(panic(6))).not.toBe(idOf(panic(2)));
    expect(identifyAnomaly(crash(panic(6)), () => undefined).kind).toContain('no value at log.rs | save');
  });
});

it('an id does not depend on what is masked', () => {
  const anomalies = [
    crash('Error: no quokka\n    at quokka (/app/quokka.mjs:2:28)'),
    crash('fatal: no quokka'),
    toAnomaly(because('node-ended', { node: 'n1', name: 'halt', said: 'no quokka' })),
    toSanitizerAnomaly({ code: 'other', text: '', data: { kind: 'race', place: 'quokka (a.c:1)' } }, 0),
  ];
  const before = anomalies.map((anomaly) => record(anomaly).id);
  learnSecrets({ CACHE_KEY: 'quokka' });
  expect(JSON.stringify(anomalies.map(toVerdict).map(maskVerdict))).not.toContain('quokka');
  expect(anomalies.map((anomaly) => record(anomaly).id)).toEqual(before);
});

describe('a segfault', () => {
  function segfault(...functions: string[]): Anomaly {
    const stack = functions.map((name) => ({ function: name, file: '/db.c', line: 1 }));
    return crash('error: connection reset', 'signal SIGSEGV', digestNativeStack(stack, { signal: 'SIGSEGV' }, {}));
  }

  function runNight(failure: string, symptom: Fingerprint) {
    const expected = [{ failure, reason: 'known', until: '2999-01-01', hasExpired: false }];
    const item = buildItem({ outcome: 'violation', fingerprint: symptom });
    const run = { ...buildNightlyRun(1, [item]), expected };
    return {
      isExpected: areExcused([symptom], [failure]),
      notes: describeUnexpectableCrashes(run),
    };
  }

  it('that is expected excuses no other, even behind a signal handler', () => {
    const inHandler = (name: string) => record(segfault('quit', 'report', 'onSignal', '<signal handler called>', name));
    expect(runNight(inHandler('load').id, inHandler('load'))).toEqual({ isExpected: true, notes: [] });
    expect(runNight(inHandler('load').id, inHandler('save')).isExpected).toBe(false);
  });

  it.each([
    segfault(),
    crash('starting'),
    crash('starting', 'signal SIGABRT'),
    crash("store: a.c:3: check: Assertion `ok' failed.", 'signal SIGABRT'),
  ])('or any other end without a stack or an error cannot be expected', (anomaly) => {
    expect(runNight(record(anomaly).id, record(anomaly))).toEqual({
      isExpected: false,
      notes: [expect.stringContaining('cannot be expected')],
    });
  });

  it('recurs in the same function, or in a run without a stack', () => {
    const identify = (functions: string[]) => identifyAnomaly(segfault(...functions), () => undefined);
    const recurs = (...functions: string[]) => isRecurrence(identify(['load', 'main']), identify(functions));
    expect({ moved: recurs('load', 'start'), unknown: recurs(), other: recurs('save', 'main') }).toEqual({
      moved: true,
      unknown: true,
      other: false,
    });
  });
});
