// One node with texts and a set. It gives wrong answers in one phase of a trial only.
import { defineNode } from 'ordeal';

// biome-ignore lint/style/noDefaultExport: a system file has one
export default defineNode({
  name: 'odd-once',
  nodes: 1,
  options: { flaw: ['none', 'preflight', 'last-append', 'garbage-and-late', 'reads-nothing'] },
  operations: ['get', 'append', 'add', 'read'],
  start(host) {
    const { flaw } = host.options;
    const [texts, elements, keys] = [new Map(), [], []];
    let [reads, hasSeenNewKey] = [0, false];
    const answers = {
      get(key) {
        // Only the preflight stays on one key at the start.
        const isStale =
          flaw === 'preflight' && keys.length > 3 && keys.length < 9 && keys.slice(-4).every((one) => one === key);
        return isStale || flaw === 'reads-nothing' ? null : (texts.get(key) ?? null);
      },
      append(key, value) {
        texts.set(key, (texts.get(key) ?? '') + value);
        // The recovery uses a new key. Only the last probes return to the old ones.
        return flaw === 'last-append' && hasSeenNewKey && keys.indexOf(key) < 50 ? value : texts.get(key);
      },
      add(_, value) {
        if (value === 30) host.after(5e9, () => elements.push(value));
        else elements.push(value);
        return null;
      },
      read: () => (elements.length > 10 && ++reads === 1 ? 'corrupt' : elements),
    };
    return {
      request({ f, key, value }, reply) {
        hasSeenNewKey ||= keys.length > 50 && !keys.includes(key);
        keys.push(key);
        reply.ok(answers[f](key, value));
      },
    };
  },
});
