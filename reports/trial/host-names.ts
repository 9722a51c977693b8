/**
 * Puts the nodes' names in place of their addresses in a trial's report, if each node was a host of its own. The stored
 * record stays literal, and so do the keys, values and bytes that were sent.
 */

import { CLIENTS_HOST, hostAddressOf } from '../../world/hosts.ts';
import type { ReportedTrial, TrialData } from './trial-data.ts';

const ADDRESS = /(?<![\d.])(\d{1,3}(?:\.\d{1,3}){3})(?!\.?\d)(:\d)?/g;

export function withHostNames(data: TrialData): TrialData {
  const { trial, io } = data;
  if ((trial.spec?.network ?? trial.provenance.network) !== 'namespaces') return data;
  const nameHosts = createHostNamer(listHosts(trial));
  const nameWithin = <T>(record: T): T =>
    JSON.parse(JSON.stringify(record), (_, value) => (typeof value === 'string' ? nameHosts(value) : value));
  const events = io?.events.map((event) =>
    'datagramTo' in event && event.datagramTo !== undefined
      ? { ...event, datagramTo: nameHosts(event.datagramTo) }
      : event,
  );
  return {
    ...data,
    verdict: nameWithin(data.verdict),
    nodeEvents: nameWithin(data.nodeEvents),
    operations: data.operations.map((call) => (call.error ? { ...call, error: nameHosts(call.error) } : call)),
    logs: data.logs.map((line) => ({ ...line, text: nameHosts(line.text) })),
    ...(io && events && { io: { ...io, events } }),
  };
}

/** A trial lists only its first members. The spares are numbered on from those. */
function listHosts({ nodes, spec }: ReportedTrial): string[] {
  const spares = Array.from({ length: Number(spec?.spares ?? 0) }, (_, index) => `n${nodes.length + index + 1}`);
  return [...nodes, ...spares];
}

/**
 * "10.77.0.2:7000" becomes "n2:7000". An address without a port is kept beside the name, because the text may be about
 * that very difference, as in "the certificate is valid for n2, not 10.77.0.2".
 */
export function createHostNamer(nodes: readonly string[]): (text: string) => string {
  const names = new Map(nodes.map((node) => [hostAddressOf(nodes, node), node]));
  names.set(CLIENTS_HOST.address, CLIENTS_HOST.name);
  return (text) =>
    text.replace(ADDRESS, (whole, address: string, portStart: string | undefined) => {
      const name = names.get(address);
      if (name === undefined) return whole;
      return portStart === undefined ? `${address} (${name})` : name + portStart;
    });
}
