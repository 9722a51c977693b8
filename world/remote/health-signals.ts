/**
 * Holds all health signals (health-signal.ts) of an external cluster and feeds them: three for each node from the
 * outcomes of client operations, and one for each health check. witness.ts reads them to prove that faults took effect.
 */

import { MS } from '../../history/time-units.ts';
import { withTimeout } from '../../runtime/with-timeout.ts';
import { type Clock, type FaultWitness, type NodeId, requireNode } from '../world.ts';
import { describeHookError, HEALTH_CHECK_TIMEOUT_MS, type HealthCheck } from './health-checks.ts';
import { HealthSignal } from './health-signal.ts';

const CLOCK_STEP_MS_MAX = 100;

export class CheckSignal extends HealthSignal {
  readonly check: HealthCheck;
  lastRunAt = Number.NEGATIVE_INFINITY;
  /** Resolves when the running check has ended. Null if none is running. */
  answer: Promise<void> | null = null;
  hasEverPassed = false;
  lastError: string | null = null;

  constructor(check: HealthCheck) {
    super(check.node, check.failureText);
    this.check = check;
  }
}

type ClientSignals = Readonly<Record<'operations' | 'reads' | 'writes', HealthSignal>>;

export class HealthSignals {
  readonly checkSignals: readonly CheckSignal[];
  /** True until the first fault. */
  isFaultFree = true;
  readonly #clock: Clock;
  readonly #clientSignals: ReadonlyMap<NodeId, ClientSignals>;
  #time = { ms: 0, readAtNs: 0 };

  constructor(clock: Clock, nodes: readonly NodeId[], checks: readonly HealthCheck[]) {
    const createClientSignals = (node: NodeId): ClientSignals => ({
      operations: new HealthSignal(node, `${node} served no client`),
      reads: new HealthSignal(node, `${node} served no reads`),
      writes: new HealthSignal(node, `${node} served no writes`),
    });
    this.#clock = clock;
    this.#clientSignals = new Map(nodes.map((node) => [node, createClientSignals(node)]));
    this.checkSignals = checks.map((check) => new CheckSignal(check));
  }

  /**
   * A clock in milliseconds that skips Ordeal's own stalls, so that they do not look like outages. It advances by at
   * most `CLOCK_STEP_MS_MAX` for each call, so it must be read often.
   */
  now(): number {
    const { ms, readAtNs } = this.#time;
    const nowNs = this.#clock.now();
    this.#time = { ms: ms + Math.min(CLOCK_STEP_MS_MAX, (nowNs - readAtNs) / MS), readAtNs: nowNs };
    return this.#time.ms;
  }

  clientSignalsOf(node: NodeId): ClientSignals {
    return requireNode(this.#clientSignals, node);
  }

  /** Tracks a client operation. If the client failed over to another node, that counts as a failure of the first. */
  readonly operation: FaultWitness['operation'] = (firstNode, kind) => {
    const at = this.now();
    const begin = (node: NodeId) => {
      const signals = this.#clientSignals.get(node);
      return signals === undefined ? [] : [signals.operations.beginRequest(at), signals[kind].beginRequest(at)];
    };
    const endCallbacks = begin(firstNode);
    return (lastNode, succeeded) => {
      for (const end of endCallbacks) end(succeeded && lastNode === firstNode, this.now(), this.isFaultFree);
      if (lastNode !== firstNode) for (const end of begin(lastNode)) end(succeeded, this.now(), this.isFaultFree);
    };
  };

  /** Starts the signal's health check, unless it is still running. */
  runCheck(signal: CheckSignal): void {
    const answer = signal.answer === null ? signal.check.run() : null;
    if (answer === null) return;
    const isFirst = signal.lastRunAt < 0;
    signal.lastRunAt = this.now();
    const end = signal.beginRequest(signal.lastRunAt);
    signal.answer = withTimeout(answer, HEALTH_CHECK_TIMEOUT_MS, 'it timed out')
      .catch((error) => {
        signal.lastError = describeHookError(error);
        return false;
      })
      .then((hasPassed) => {
        signal.answer = null;
        signal.hasEverPassed ||= hasPassed;
        // Checks run only around faults, so only a first run that passes counts towards the fault-free baseline.
        end(hasPassed, this.now(), isFirst && hasPassed);
      });
  }
}
