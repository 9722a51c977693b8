/**
 * Wraps a fault's `begin` for an external cluster. There, the user's hooks inject the faults, so the fault itself has
 * no evidence. The world's witness, which observes clients and health checks, decides instead whether it took effect.
 */

import type { Evidence, FaultHook, FaultWitness } from '../world/world.ts';
import { type ActiveFault, type Fault, toFaultEffect } from './fault.ts';
import { strikesRepeatedly } from './lookup.ts';

export function wrapWithWitness(fault: Fault, witness: FaultWitness | undefined): Fault['begin'] {
  // The chase fault asks the witness about each of its attacks itself.
  if (witness === undefined || strikesRepeatedly(fault)) return fault.begin;
  return fault.hook === undefined ? wrapOtherFault(fault, witness) : wrapHookFault(fault, fault.hook, witness);
}

function wrapHookFault(fault: Fault, hook: FaultHook, witness: FaultWitness): Fault['begin'] {
  return (context, params, done) => {
    const since = context.world.clock.now();
    fault.begin(context, params, (active) => {
      if (active === null) return done(null);
      const heal: ActiveFault['heal'] = (onHealed) =>
        witness.effectOf(hook, active.targets, since, (effect) =>
          active.heal(({ evidence }) => onHealed(toFaultEffect({ ...(evidence as Evidence), ...effect }))),
        );
      done({ ...active, heal });
    });
  };
}

/** Keeps the outages that this fault causes from being credited to a hook. */
function wrapOtherFault(fault: Fault, witness: FaultWitness): Fault['begin'] {
  const trackTransition = <T>(done: (result: T) => void) => {
    const endTransition = witness.beginOtherFault();
    return (result: T): void => {
      endTransition();
      done(result);
    };
  };
  return (context, params, done) => {
    const onBegun = trackTransition(done);
    fault.begin(context, params, (active) =>
      onBegun(active && { ...active, heal: (onHealed) => active.heal(trackTransition(onHealed)) }),
    );
  };
}
