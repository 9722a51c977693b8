import { expect, it } from 'vitest';
import { judge } from '../../../checker/judge.ts';
import type { Anomaly } from '../../../checker/verdict.ts';
import { reasonsOf } from '../../../history/reasons/reason.ts';
import { parseSpec } from '../../../trial/spec/spec.ts';
import { conclude } from '../../../trial/verdict/conclude.ts';
import { buildUnfinishedJudgeOptions } from '../../../trial/verdict/judging.ts';

it.each([
  [{}, 'crash', ['call-refused']],
  [{}, 'liveness', ['call-refused']],
  [{}, 'invariant', ['call-refused']],
  [{ wasTolerated: true }, 'liveness', ['call-tolerated']],
  [{ wasTolerated: true }, 'invariant', []],
  [{ wasTolerated: true, isUnreachable: true }, 'crash', ['call-tolerated']],
  [{ wasTolerated: true, isUnreachable: true }, 'liveness', ['call-refused']],
  [{ node: null, isUnreachable: true }, 'liveness', ['call-refused']],
  [{ node: null, isUnreachable: true }, 'crash', []],
  [{ wasTolerated: true, isRoutine: true }, 'crash', ['call-probed']],
  [{ name: 'udp', isUnreachable: true }, 'liveness', ['datagram-dropped']],
  [{ name: 'reverse-dns' }, 'liveness', []],
  [{ name: 'udp', isUnreachable: true }, 'invariant', []],
])('after a refused call with %j, a violation of the kind %s has the reasons %j', async (call, violation, codes) => {
  const spec = parseSpec({ seed: 1 });
  const verdict = conclude({
    ...{ spec, operations: [], faults: [], failures: [], drive: null, interrupted: false },
    judged: await judge([], buildUnfinishedJudgeOptions(spec)),
    anomalies: [{ violation, shape: violation, facts: {} } as Anomaly],
    refusals: [{ node: 'n1', name: 'call', how: 'tried', atNs: 0, ...call }],
  });
  expect(verdict.outcome).toBe('violation');
  expect(
    reasonsOf(verdict)
      .filter(({ data }) => data.how === 'tried')
      .map(({ code }) => code),
  ).toEqual(codes);
});
