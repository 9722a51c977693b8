/** The fields that the two system files in JavaScript share. */

import { type Json, type Node, NotDone, type OwnFault } from 'ordeal';
import { note } from '../store/journal.ts';
import { thisCase } from '../store/this-case.ts';
import { call, methods, Refusal } from './client.ts';
import { serverFor } from './independent.ts';
import { makes } from './mistakes.ts';

let connections = 0;

type ClientNode = Node & { readonly urls: readonly string[]; turnsTo(node: string): void };

export function client({ id, url, urls, options, turnsTo }: ClientNode) {
  note(`label ${options.label}`);
  const connection = String(++connections);
  const callWithFailover = (f: string, given: Json[]) => {
    turnsTo(id);
    return call(url, connection, f, given).catch((error) => {
      if (!(error instanceof Refusal)) throw error;
      turnsTo('n1');
      return call(urls[0] ?? url, connection, f, given);
    });
  };
  const send = (f: string, given: Json[]) =>
    thisCase.flaws.includes('hangs-with-port-closed')
      ? callWithFailover(f, given)
      : call(serverFor(url, urls), connection, f, given);
  const methodFor =
    (f: string) =>
    (...given: Json[]) =>
      send(f, given).catch((error) => {
        throw error instanceof Refusal ? new NotDone(error.message) : error;
      });
  const foreign = thisCase.quirks.includes('watch-takes-callback') ? [['watch', subscribe]] : [];
  return Object.fromEntries([...methods.map((f) => [f, methodFor(f)]), ...foreign]);
}

function subscribe(key: string, onChange: (key: string) => void): void {
  void Promise.resolve().then(() => onChange(key));
}

export const jam: OwnFault = {
  async inject({ node }) {
    if (makes('hooks-throw')) throw new Error('no such container');
    if (makes('hooks-do-nothing')) return false;
    const response = await fetch(`${node.url}/jam`).catch(() => null);
    if (response === null) throw new NotDone('the node is down');
    return response.ok;
  },
  evidence: (_, isJammed) => isJammed === true && 'the node has confirmed it',
};
