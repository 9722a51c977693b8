/** Reports as etcd's robustness tests write them, from a correct store that shares no code with the model. */

import { type BusyShape, generateBusyHistory } from '../../../checker/porcupine-ts/bench/histories.ts';
import type { Random } from '../../../checker/porcupine-ts/test/histories.ts';

interface Range {
  readonly Start: string;
  readonly End?: string;
  readonly Limit?: number;
  readonly KeysOnly?: boolean;
  readonly Revision?: number;
}

interface Step {
  readonly Type: string;
  readonly Put?: { readonly Key: string; readonly Value: object; readonly LeaseID: number };
  readonly Delete?: { readonly Key: string };
  readonly Range?: Range;
}

interface Input {
  readonly Type: string;
  readonly Range?: Range;
  readonly Txn?: {
    readonly Conditions: readonly { Key: string; ExpectedRevision?: number; ExpectedVersion?: number }[];
    readonly OperationsOnSuccess: readonly Step[];
    readonly OperationsOnFailure: readonly Step[];
  };
  readonly LeaseGrant?: { readonly LeaseID: number };
  readonly LeaseRevoke?: { readonly LeaseID: number };
  readonly Compact?: { readonly Revision: number };
}

type Store = ReadonlyMap<string, { Value: object; ModRevision: number; Version: number; lease: number }>;

function read(store: Store, { Start, End, Limit, KeysOnly }: Range): object {
  const all = [...store].filter(([key]) => (End ? key >= Start && key < End : key === Start));
  const KVs = all
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([Key, { Value, ModRevision, Version }]) => ({ Key, Value: KeysOnly ? {} : Value, ModRevision, Version }));
  return { KVs: KVs.slice(0, Limit || undefined), Count: KVs.length };
}

/** Values repeat if there are fewer of them than puts. */
export function buildEtcdReport(shape: BusyShape, keys = 10, values = Number.POSITIVE_INFINITY) {
  /** By revision. */
  const stores: Store[] = [new Map(), new Map()];
  const leases = new Set<number>();
  let compacted = -1;
  let puts = 0;
  let leaseCalls = 0;

  const draw = ({ nextInt }: Random): Input => {
    const key = (): string => `k${nextInt(keys)}`;
    const Key = key();
    const kind = nextInt(20);
    const recent = Math.max(1, stores.length - nextInt(8));
    const put = (Key: string, LeaseID = 0): Step => ({
      Type: 'put-operation',
      Put: { Key, Value: { Value: `v${puts++ % values}` }, LeaseID },
    });
    const get = (Start: string): Step => ({ Type: 'range-operation', Range: { Start } });
    const remove = (Key: string): Step => ({ Type: 'delete-operation', Delete: { Key } });
    const any = (): Step => [put, get, remove][nextInt(3)]?.(key()) as Step;
    const txn = (
      steps: Step[],
      Conditions: NonNullable<Input['Txn']>['Conditions'] = [],
      others: Step[] = [],
    ): Input => ({
      Type: 'txn',
      Txn: { Conditions, OperationsOnSuccess: steps, OperationsOnFailure: others },
    });
    const unchanged = (Key: string) => {
      const { ModRevision = 0, Version = 0 } = stores.at(-1)?.get(Key) ?? {};
      return nextInt(2) === 0 ? { Key, ExpectedRevision: ModRevision } : { Key, ExpectedVersion: Version };
    };
    const Revision = nextInt(3) === 0 ? recent : 0;
    if (kind < 4) return { Type: 'range', Range: { Start: Key, Revision } };
    if (kind < 7)
      return { Type: 'range', Range: { Start: 'k', End: 'l', Limit: nextInt(3), KeysOnly: kind === 4, Revision } };
    if (kind < 11) return txn([put(Key)]);
    if (kind < 13) return txn([put(Key)], [unchanged(Key)], [get(Key)]);
    if (kind === 13) return txn([any(), any()], [unchanged(Key), unchanged(key())], [any()]);
    if (kind === 14) return txn([any(), any(), any()]);
    if (kind === 15) return txn([remove(Key)]);
    if (kind === 16) return { Type: 'compact', Compact: { Revision: recent } };
    if (kind > 17 && leaseCalls % 2 === 1) return txn([put(Key, Math.ceil(leaseCalls / 2))]);
    const lease = { LeaseID: Math.ceil(++leaseCalls / 2) };
    return leaseCalls % 2 === 1
      ? { Type: 'leaseGrant', LeaseGrant: lease }
      : { Type: 'leaseRevoke', LeaseRevoke: lease };
  };

  const apply = ({ Range, Txn, LeaseGrant, LeaseRevoke, Compact }: Input): object => {
    const now = stores.length - 1;
    const store = new Map(stores[now]);
    const asked = Compact?.Revision ?? (Range?.Revision || now);
    if (asked > now) return { ClientError: 'mvcc: required revision is a future revision' };
    if (Compact ? asked <= compacted : asked < compacted)
      return { ClientError: 'mvcc: required revision has been compacted' };
    if (Range) return { Range: read(stores[asked] as Store, Range), Revision: now };
    if (Compact) {
      compacted = asked;
      return { Revision: -1 };
    }
    const needed = Txn?.OperationsOnSuccess[0]?.Put?.LeaseID;
    if (needed && !leases.has(needed)) return { Error: 'etcdserver: requested lease not found' };
    let changes = 0;
    if (LeaseGrant) leases.add(LeaseGrant.LeaseID);
    if (LeaseRevoke) leases.delete(LeaseRevoke.LeaseID);
    for (const [key, { lease }] of store) if (lease === LeaseRevoke?.LeaseID) changes += Number(store.delete(key));
    const Failure = Txn?.Conditions.some(({ Key, ExpectedRevision = 0, ExpectedVersion }) =>
      ExpectedVersion
        ? store.get(Key)?.Version !== ExpectedVersion
        : (store.get(Key)?.ModRevision ?? 0) !== ExpectedRevision,
    );
    const Results = (Failure ? Txn?.OperationsOnFailure : Txn?.OperationsOnSuccess)?.map(({ Put, Delete, Range }) => {
      if (Put) {
        const Version = (store.get(Put.Key)?.Version ?? 0) + 1;
        store.set(Put.Key, { Value: Put.Value, ModRevision: now + 1, Version, lease: Put.LeaseID });
        changes++;
      }
      const Deleted = Number(Delete !== undefined && store.delete(Delete.Key));
      changes += Deleted;
      return { KVs: null, Count: 0, Deleted, ...(Range && read(store, Range)) };
    });
    if (changes > 0) stores.push(store);
    return { Txn: Txn && { Failure, Results }, Revision: stores.length - 1 };
  };

  return generateBusyHistory(shape, draw, apply).map(({ process, input, output, call, return: end }) => ({
    ClientId: process,
    Input: { Txn: null, ...input },
    Call: call,
    Output: output ?? { Error: 'context deadline exceeded' },
    Return: end ?? call + 1,
  }));
}
