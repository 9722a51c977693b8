// A store with switchable habits. n1 keeps the data in a log, and the others pass requests on to it.
// The host provides the log, the time and the network: a process in server.mjs, or memory in ../virtual-store.ts.

/** Returns a function from a request's path and body to a status and a result. */
export function startStore(host) {
  const { id, habits, restarted } = host;
  const has = (habit) => habits.split('+').includes(habit);
  const hasNow = (habit) => restarted && has(habit);
  const leader = hasNow('leader-moves') ? 'n2' : 'n1';
  const data = new Map(has('amnesia') ? [] : host.log);
  if (has('loses-oldest')) data.delete('k2');
  const recovered = new Set(data.keys());
  const startedAt = host.now();
  let writes = 0;
  let isStuck = hasNow('needs-operator');

  function keep(key, value) {
    data.set(key, value);
    host.append([key, value]);
  }

  function apply({ f, key, value, expected }) {
    const held = data.get(key) ?? null;
    if (f === 'read' && has('damaged') && recovered.has(key)) return [500, 'bad checksum'];
    if (f === 'read') return [held === null && has('404') ? 404 : 200, held];
    if (has('locked') && recovered.has(key)) return [500, 'locked'];
    if (has('sheds-load') && writes++ % 20 === 19) return [503, 'busy'];
    if (hasNow('read-only')) return [503, 'read-only'];
    if (hasNow('forgets-new-writes') || (has('loses-first-write') && writes++ === 0)) return [200, true];
    if (f === 'cas' && expected !== held) return [200, false];
    const change = () => keep(key, f === 'add' ? [...(data.get(key) ?? []), value] : value);
    if (has('lags')) host.after(300, change);
    else change();
    return [200, true];
  }

  async function answer(body) {
    const request = JSON.parse(body);
    if (request.f === 'bootstrap') isStuck = false;
    if (isStuck || hasNow('dead') || (hasNow('wedged') && id !== leader)) return [503, 'recovering'];
    if (has('slow-election') && host.now() - startedAt < 1500) return [503, 'no leader yet'];
    if (has('needs-login')) return [401, 'no login'];
    if (id === 'n3' && has('n3-refuses-reads') && request.f === 'read') return [503, 'not here'];
    if (id === 'n3' && has('n3-hears-nothing') && request.f === 'read') return [200, []];
    if (id === leader) return apply(request);
    if (has('never-meets')) return [503, 'no peer'];
    if (has('leader-only')) {
      await host.askPrimary('/heartbeat').catch(() => {});
      return [503, 'not the leader'];
    }
    const response = await host.askPrimary('/', { method: 'POST', body });
    return [response.status, await response.json()];
  }

  return async (path, body) =>
    path === '/' ? answer(body).catch(({ message }) => [503, message]) : [path === '/busy' ? 503 : 404, 'no route'];
}
