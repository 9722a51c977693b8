/** Reads the variables that a function closes over. The language hides them, so this asks V8's inspector. */

import type { Runtime, Session } from 'node:inspector';
import { createRequire } from 'node:module';
import { runInThisContext } from 'node:vm';

/** The variables of each enclosing scope, from the innermost to the global object. */
export type Scopes = readonly object[];

/** The inspector knows objects only by ids, so they are exchanged through a global variable of this name. */
const MAILBOX = '__ordealClosure';

interface Mailbox {
  readonly closure: object;
  scopes?: ArrayLike<{ readonly object: object }>;
}

/** Returns null for a function without JavaScript source, and if Node has no inspector or forbids its use. */
export function readScopes(closure: object): Scopes | null {
  // In a test runner's sandbox, `globalThis` is not the object that the inspector sees.
  const mainGlobal: object = runInThisContext('globalThis');
  const mailbox: Mailbox = { closure };
  let session: Session | undefined;
  try {
    Reflect.set(mainGlobal, MAILBOX, mailbox);
    // Few checks get here, so the others do not load the module.
    const inspector: typeof import('node:inspector') = createRequire(process.execPath)('node:inspector');
    session = new inspector.Session();
    session.connect();
    deliverScopes(session);
    return mailbox.scopes ? Array.from(mailbox.scopes, ({ object }) => object) : null;
  } catch {
    return null;
  } finally {
    session?.disconnect();
    Reflect.deleteProperty(mainGlobal, MAILBOX);
  }
}

function deliverScopes(session: Session): void {
  // A session with its own thread answers before `post` returns.
  const post = <Reply>(method: string, parameters: object): Reply | undefined => {
    let reply: unknown;
    session.post(method, parameters, (_, result) => {
      reply = result;
    });
    return reply as Reply | undefined;
  };
  const closure = post<Runtime.EvaluateReturnType>('Runtime.evaluate', { expression: `${MAILBOX}.closure` });
  const properties = post<Runtime.GetPropertiesReturnType>('Runtime.getProperties', {
    objectId: closure?.result.objectId,
    ownProperties: true,
  });
  const objectId = properties?.internalProperties?.find(({ name }) => name === '[[Scopes]]')?.value?.objectId;
  if (objectId === undefined) return;
  post('Runtime.callFunctionOn', { objectId, functionDeclaration: `function () { ${MAILBOX}.scopes = this; }` });
}
