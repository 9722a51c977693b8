import { expect, it } from 'vitest';
import { MS, SECOND } from '../../../../history/time-units.ts';
import { drawBoot } from '../../../../world/simulator/servers/node/boot.ts';

const nodes = ['n1', 'n2', 'n3', 'n4', 'n5'];

it('starts no two machines in the same millisecond', () => {
  for (let seed = 0; seed < 200; seed++) {
    const delaysMs = nodes.map((node) => Math.floor(drawBoot({ seed, nodes }, node).startDelayNs / MS));
    expect(new Set(delaysMs).size).toBe(nodes.length);
  }
});

it.each([MS, SECOND, 1000 * SECOND])('shows each of many power cuts, %d ns apart, in every part of a boot', (gapNs) => {
  const plan = { seed: 1, nodes };
  let ended = drawBoot(plan, 'n1');
  for (let cuts = 1; cuts <= 300; cuts++) {
    const atNs = cuts * gapNs;
    const boot = drawBoot(plan, 'n1', { ended, atNs });
    const fallMs = ended.uptimeOriginMs - boot.uptimeOriginMs;
    expect(boot.id).not.toBe(ended.id);
    expect(boot.uptimeOriginMs + atNs / MS).toBeGreaterThan(0);
    expect(cuts < 90 ? fallMs : Math.abs(fallMs)).toBeGreaterThan(2000);
    ended = boot;
  }
});
