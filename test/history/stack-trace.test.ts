import { describe, expect, it } from 'vitest';
import { findStackTraces, summariseCrash } from '../../history/stack-trace.ts';

const NODE = 'Error: gone\n    at open (node:fs:573:18)\n    at load (file:///app/a.mjs:2:28)\n\nNode.js v20.20.2';

describe("a crash's summary", () => {
  it.each([
    [
      'Traceback (most recent call last):\n  File "/app/a.py", line 4, in serve\n  File "/app/a.py", line 2, in parse\n  File "/usr/lib/python3.11/json/decoder.py", line 9, in decode\nKeyError: 3',
      'KeyError: 3; at a.py:2 in parse, called from a.py:4 in serve',
    ],
    [NODE, 'Error: gone; at a.mjs:2 in load'],
    [
      'panic: nil map\n\ngoroutine 18 [running]:\nsort.Slice()\n\t/usr/local/go/src/sort/slice.go:29 +0xc5\nmain.handle()\n\t/app/main.go:3\n\ngoroutine 1 [sleep]:\nmain.main()\n\t/app/main.go:9 +0x25',
      'panic: nil map; at main.go:3',
    ],
    [
      "/usr/lib/ruby/3.1.0/json/common.rb:353:in 'parse': bad (ParserError)\n\tfrom a.rb:2:in 'serve'",
      'bad (ParserError); at a.rb:2 in serve',
    ],
    [
      'Exception in thread "main" java.lang.NumberFormatException: x\n\tat java.base/java.lang.Integer.parseInt(Integer.java:668)\n\tat A.parse(A.java:1)',
      'Exception in thread "main" java.lang.NumberFormatException: x; at A.java:1 in parse',
    ],
    [
      "thread 'main' panicked at src/a.rs:1:37:\nno value\nstack backtrace:\n   0: unwrap\n             at /rustc/59/library/core/src/option.rs:10:21\n   1: a::main\n             at ./src/a.rs:2:12",
      'no value; at a.rs:1, called from a.rs:2',
    ],
    ["thread '<unnamed>' panicked at 'can't read', src/a.rs:94:41\nnote: run with", "can't read; at a.rs:94"],
    [
      "thread 'main' panicked at 'assertion failed: `(left == right)`\n  left: `1`,\n right: `2`', src/a.rs:2:5",
      'assertion failed: `(left == right)`; at a.rs:2',
    ],
  ])("keeps the user's own frames: %#", (output, expected) => {
    expect(summariseCrash(output.split('\n'))).toBe(`it says: ${expected}`);
    const outlived = ['Error: no trace', ...output.split('\n'), ...Array(20).fill('serving')];
    const found = findStackTraces([...outlived, ...outlived]).map(({ error, place }) => `${error}; at ${place}`);
    expect(found).toEqual(Array(2).fill(expected.split(', called from')[0]));
  });

  it.each([
    [
      'Error connecting to Redis',
      "ERROR\n/var/lib/gems/redis/client.rb:398:in `connect'\n/usr/bin/sidekiq:25:in `<main>'",
    ],
    ['refused (IOError)', "/var/lib/gems/a.rb:3:in `connect': ERROR\n\tfrom /var/lib/gems/a.rb:9:in `run'"],
    [
      'OSError: refused',
      'Traceback (most recent call last):\n  File "/usr/lib/python3.11/socket.py", line 9, in connect\nERROR',
    ],
    [
      'Caused by: java.net.ConnectException: refused',
      'ERROR\n\tat java.base/sun.nio.ch.Net.connect(Net.java:579)\n\t... 3 more',
    ],
    ['panic: refused', 'ERROR\n\ngoroutine 1 [running]:\ndb.Open()\n\t/go/pkg/mod/db/open.go:29 +0xc5'],
    [
      'Error: connect ECONNREFUSED',
      'ERROR\n    at afterConnect (node:net:1611:16) {\n  errno: -111\n}\n\nNode.js v20.20.2',
    ],
  ])('is the error alone if all frames are of libraries: %s', (error, output) => {
    expect(summariseCrash(['starting', ...output.replace('ERROR', error).split('\n')])).toBe(`it says: ${error}`);
  });

  it('ignores a trace that the program outlived', () => {
    expect(summariseCrash([...NODE.split('\n'), ...Array(20).fill('serving')])).toBeNull();
  });

  it('has three distinct frames of the last trace, and the line that follows it', () => {
    const frames = [1, 1, 2, 3, 4].map((line) => `    at /app/b.js:${line}:1`);
    expect(summariseCrash([...NODE.split('\n'), 'Error: last', ...frames, 'giving up'])).toBe(
      'it says: Error: last; at b.js:1, called from b.js:2, called from b.js:3; its last line: giving up',
    );
  });
});
