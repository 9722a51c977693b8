import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { attachTraits, resolveDeclarations } from '../../../../history/declarations/built-in.ts';
import type { DataLayout } from '../../../../history/declarations/declaration.ts';
import type { Json } from '../../../../history/operation.ts';
import { UserConnection } from '../../../../systems/define/client/user-client.ts';
import type { ClientAnswer } from '../../../../systems/running-system.ts';
import { createTrialClock } from '../../../../world/processes/trial-clock.ts';

const PREFIX = 'ordeal_0a1b2c3d-';

/** An argument with its layout, and what the store must get. */
type Argument = { readonly layout: DataLayout; readonly given: Json; readonly sent: Json };

const { argument } = fc.letrec<{ argument: Argument }>((tie) => ({
  argument: fc.oneof(
    { maxDepth: 3 },
    fc.constantFrom('key', 'end').map((layout) => ({ layout, given: 'k2', sent: `${PREFIX}k2` })),
    fc.constantFrom('value', null).map((layout) => ({ layout, given: 'k2', sent: 'k2' })),
    tie('argument').map(({ layout, given, sent }) => ({ layout: [layout], given: [given, given], sent: [sent, sent] })),
    fc.tuple(tie('argument'), tie('argument')).map(([a, b]) => ({
      layout: { a: a.layout, b: b.layout },
      given: { a: a.given, b: b.given },
      sent: { a: a.sent, b: b.sent },
    })),
  ),
}));

it('the declared keys of any argument get the prefix, and no answer shows it', async () => {
  await fc.assert(
    fc.property(argument, async ({ layout, given, sent }) => {
      let received: unknown;
      const mirror = (key: string, value: Json) => {
        received = [key, value];
        return { [key]: [`/data/${key}`, value] };
      };
      const clock = createTrialClock(process.hrtime());
      const connection = new UserConnection(
        clock,
        'n1',
        async () => ({ mirror }),
        () => {},
        { prefix: PREFIX },
      );
      const traits = resolveDeclarations({ mirror: { argument: layout } }, true);
      const call = attachTraits({ f: 'mirror', key: 'k1', value: given }, traits);
      const { result } = await new Promise<ClientAnswer>((resolve) => connection.invoke(call, 1e11, resolve));
      expect({ received, result }).toEqual({ received: [`${PREFIX}k1`, sent], result: { k1: ['/data/k1', given] } });
    }),
  );
});
