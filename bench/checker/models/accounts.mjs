// A user's model with a small state: five balances.
export const init = () => [1e6, 1e6, 1e6, 1e6, 1e6];

export function step(balances, { f, value }, result) {
  if (f === 'read') return (result ?? balances).every((balance, at) => balance === balances[at]) ? balances : undefined;
  const { from, to, amount } = value;
  return balances.with(from, balances[from] - amount).with(to, balances[to] + amount);
}
