/** Requests to the API whose responses must match its OpenAPI document. */

import { expect } from 'vitest';
import { Contract, type Document } from './contract.ts';
import type { RunningService } from './running.ts';

export const HISTORY_WITH_UNWRITTEN_READ =
  '{"process":0,"f":"write","value":1,"outcome":"ok","invokedAt":1,"completedAt":5}\n' +
  '{"process":1,"f":"read","result":2,"outcome":"ok","invokedAt":6,"completedAt":9}\n';

/** `id` names the operation in the document. */
export type Call = <T>(
  id: string,
  method: string,
  path: string,
  init?: RequestInit,
) => Promise<{ status: number; json: T }>;

export async function connectToApi(service: RunningService): Promise<{ call: Call; contract: Contract }> {
  const contract = new Contract((await service.api<Document>('GET', '/openapi.json')).json);
  const call: Call = async (id, method, path, init = {}) => {
    const response = await service.ask(`/api/v1${path}`, { method, ...init });
    const body = await response.text();
    const type = response.headers.get('content-type') ?? '';
    expect(contract.wrong(id, response.status, type, body)).toBeNull();
    return { status: response.status, json: type.includes('json') ? JSON.parse(body) : body };
  };
  return { call, contract };
}

export const json = (body: unknown): RequestInit => ({
  body: JSON.stringify(body),
  headers: { 'content-type': 'application/json' },
});
export const file = (body: string | ArrayBuffer): RequestInit => ({
  body,
  headers: { 'content-type': 'application/octet-stream' },
});
