/**
 * Carries client requests to the nodes of a `SimulatedWorld` and responses back, with seeded latency and loss. Each
 * request has a connection of its own, and gets exactly one result.
 */

import { chance, type Draw, draws, scaleToRange } from '../../runtime/draw.ts';
import type { NodeRequest, NodeResponse, RequestResult } from '../hosted-node.ts';
import type { OpenRequest, SimulatedIncarnation, SimulatedNode } from './node.ts';
import type { SimulatorState } from './state.ts';
import { digestOfData, EVENT } from './trace.ts';

/** The keys of a connection's seeded draws. Changing one changes every trace. */
const REQUEST_LATENCY = 0;
const REQUEST_LOSS = 1;
const RESPONSE_LOSS = 2;
const RESPONSE_LATENCY = 3;
const BREAK_LATENCY = 4;

export class ClientConnections {
  private readonly state: SimulatorState;
  private readonly draw: Draw;
  private connections = 0;

  constructor(state: SimulatorState) {
    this.state = state;
    this.draw = draws(state.seed, 'simulator.client');
  }

  request(node: SimulatedNode, request: NodeRequest, timeoutNs: number, done: (result: RequestResult) => void): void {
    const { state } = this;
    const connection = ++this.connections;
    const latency = scaleToRange(state.network.clientLatencyNs, this.draw(connection, REQUEST_LATENCY));
    const { incarnation } = node;
    if (incarnation === null) {
      const reason = `${node.id} refuses connections: it is ${node.state}`;
      state.after(latency, () => done({ kind: 'not-sent', reason }));
      return;
    }
    const open: OpenRequest = {
      connection,
      node,
      request,
      done,
      incarnation,
      response: null,
      settled: false,
      // Invariant checkers fill in these two when the request reaches the node.
      reachedAt: 0,
      committedBefore: 0,
    };
    state.heap.push(state.now + timeoutNs, EVENT.requestTimeout, node.index, open);
    if (!this.isLost(connection, REQUEST_LOSS)) state.heap.push(state.now + latency, EVENT.request, node.index, open);
  }

  respond(request: OpenRequest, response: NodeResponse): void {
    const { state } = this;
    state.watch?.onRespond?.(request, response);
    request.response = response;
    const latency = scaleToRange(state.network.clientLatencyNs, this.draw(request.connection, RESPONSE_LATENCY));
    const answerArrivesAt = state.now + latency;
    const stopAtCall = state.parts.findDebugStop?.({
      event: state.events,
      at: state.now,
      node: request.node.id,
      request: request.request.id,
      answerArrivesAt,
    });
    stopAtCall?.(undefined);
    if (!this.isLost(request.connection, RESPONSE_LOSS))
      state.heap.push(answerArrivesAt, EVENT.response, request.node.index, request);
  }

  /** A response reaches its client. */
  onResponse(open: OpenRequest): void {
    if (open.settled) return;
    const response = open.response as NodeResponse;
    const resultOrError = response.ok ? 'result' in response && response.result : response.error;
    this.state.beginEvent(EVENT.response, open.node.index, response.id ^ digestOfData(resultOrError));
    settleRequest(open, { kind: 'response', response });
  }

  onTimeout(open: OpenRequest): void {
    if (open.settled) return;
    this.state.beginEvent(EVENT.requestTimeout, open.node.index, open.connection);
    settleRequest(open, { kind: 'no-answer', reason: 'the time is over' });
  }

  /** The node's end of the connection is gone; a response already sent still arrives. */
  breakConnection(open: OpenRequest): void {
    if (open.settled || open.response !== null) return;
    const latency = scaleToRange(this.state.network.clientLatencyNs, this.draw(open.connection, BREAK_LATENCY));
    const reason = `the connection to ${open.node.id} broke`;
    this.state.after(latency, () => settleRequest(open, { kind: 'no-answer', reason }));
  }

  /** Breaks all of a node's connections when its process ends. */
  breakAllConnections(incarnation: SimulatedIncarnation): void {
    for (const open of incarnation.requests.values()) this.breakConnection(open);
    incarnation.requests.clear();
  }

  private isLost(connection: number, purpose: number): boolean {
    const { clientLossPpm } = this.state.network;
    return clientLossPpm > 0 && chance(this.draw(connection, purpose), clientLossPpm);
  }
}

function settleRequest(open: OpenRequest, result: RequestResult): void {
  if (open.settled) return;
  open.settled = true;
  open.incarnation.requests.delete(open.connection);
  open.done(result);
}
