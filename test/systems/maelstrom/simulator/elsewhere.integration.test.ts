import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { describe, expect, it, onTestFinished } from 'vitest';
import { lacks, lacksPtrace } from '../../../needs.ts';
import { saveProcessState } from '../../../process-state.ts';
import { edit, inProcessShellIn, projectWith } from '../../../project/projects.ts';

const FILES = {
  'ordeal.yaml': '{ node: python3 -S ./node.py, workload: unique-ids }',
  'settings.py': `import os
get = lambda name: os.environ.get(name.upper())
`,
  'node.py': `import json, os, sys, settings
print(os.environ, file=sys.stderr)
for count, line in enumerate(sys.stdin):
    message = json.loads(line)
    body = {'type': message['body']['type'] + '_ok', 'in_reply_to': message['body']['msg_id']}
    body['id'] = min(count, 30) if settings.get('ids') in ('capped', 'a/b') else count
    if settings.get('chatty'): body['note'] = 'hello'
    print(json.dumps({'src': message['dest'], 'dest': message['src'], 'body': body}), flush=True)
`,
};
const RUN = 'run --world simulator --nodes 1 --time 1s --rate 80 --seed 1 --quiet';
const json = (text: string) => JSON.parse(text.split('\n')[0]!);

describe.skipIf((await lacksPtrace()) || lacks('python3'))('inherited variables', () => {
  it('a failure that an inherited variable causes repeats elsewhere, without the secrets', async () => {
    const server = projectWith(FILES);
    const laptop = projectWith(FILES);
    const restore = saveProcessState();
    onTestFinished(restore);
    Object.assign(process.env, { IDS: 'capped', MY_TOKEN: 'swordfish', ODD: 'hunter2' });
    await inProcessShellIn(server)(RUN, 1);
    await inProcessShellIn(server)('export latest --bundle', 0, join(laptop, 'sent.ordeal'));
    const packed = readFileSync(join(laptop, 'sent.ordeal'));
    const bundle = gunzipSync(packed.subarray(packed.indexOf('\n') + 1)).toString();
    expect(bundle).toContain("'MY_TOKEN': '***'");
    expect(bundle).not.toMatch(/swordfish|hunter2/);

    restore();
    process.env.CHATTY = '1';
    edit(laptop, 'settings.py', 'import os', 'import os # edited');
    expect(json(await inProcessShellIn(laptop)('repro sent.ordeal --json', 1))).toMatchObject({
      runs: [{ sameTrace: true }],
      differs: [
        { of: 'own', names: ['./settings.py'] },
        { of: 'variables', names: ['IDS'] },
      ],
    });
  });

  it('a regression does not pass without a variable whose value was withheld', async () => {
    const ordeal = inProcessShellIn(projectWith(FILES));
    onTestFinished(saveProcessState());
    process.env.IDS = 'a/b';
    await ordeal(RUN, 1);
    await ordeal('corpus add latest --tries 1', 0);
    delete process.env.IDS;
    expect(json(await ordeal('corpus run --json', 2)).differs).toMatchObject([{ of: 'variables', names: ['IDS'] }]);
    await ordeal('corpus run --set env.IDS=', 0);
  });
});
