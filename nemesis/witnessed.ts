/** Where a user's hooks carry out a fault, the world's witness decides whether it took effect. */

import type { Evidence, FaultHook, FaultWitness } from '../world/world.ts';
import { type ActiveFault, type Fault, faultEffect } from './fault.ts';
import { chase } from './faults/chase.ts';

export function witnessed(fault: Fault, witness: FaultWitness | undefined): Fault['begin'] {
  // A chase asks the witness about its strikes itself.
  if (witness === undefined || fault === chase) return fault.begin;
  return fault.hook === undefined ? announced(fault, witness) : verified(fault, fault.hook, witness);
}

function verified(fault: Fault, hook: FaultHook, witness: FaultWitness): Fault['begin'] {
  return (context, asked, done) => {
    const since = context.world.clock.now();
    fault.begin(context, asked, (active) => {
      if (active === null) return done(null);
      const heal: ActiveFault['heal'] = (healed) =>
        witness.effectOf(hook, active.targets, since, (effect) =>
          active.heal(({ evidence }) => healed(faultEffect({ ...(evidence as Evidence), ...effect }))),
        );
      done({ ...active, heal });
    });
  };
}

/** Keeps the outages that this fault causes from being credited to a hook. */
function announced(fault: Fault, witness: FaultWitness): Fault['begin'] {
  const changing = <T>(done: (result: T) => void) => {
    const changed = witness.beginOtherFault();
    return (result: T): void => {
      changed();
      done(result);
    };
  };
  return (context, asked, done) => {
    const began = changing(done);
    fault.begin(context, asked, (active) =>
      began(active && { ...active, heal: (healed) => active.heal(changing(healed)) }),
    );
  };
}
