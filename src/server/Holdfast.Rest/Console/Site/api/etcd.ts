// etcd keyspaces. They are read through etcd's JSON gateway, in which bytes are base64, numbers are strings and zeros are omitted.
import { askJson, type Question, sendJson } from './http.js';
import { type Key, NO_KEY } from './key.js';
import { Problem } from './problem.js';
import type { Schemas } from './types.js';

export type KeyspaceBody = Schemas['Keyspaces']['keyspaces'][number];

export const readKeyspaces = async (question?: Question): Promise<readonly KeyspaceBody[]> =>
  (await askJson<Schemas['Keyspaces']>('v1/etcd', question)).keyspaces;

/** One version of a key. Each character of the value is one of its bytes, and the value is empty unless it was requested. */
export interface EtcdItem {
  readonly key: Key;
  readonly value: Key;
  readonly created: number;
  readonly modified: number;
  readonly version: number;
  /** In hexadecimal, as etcdctl shows it; null for none. */
  readonly lease: string | null;
}

export interface EtcdRange {
  readonly from: Key;
  /** The first key after the range. Without it, the range is one key. */
  readonly end?: Key;
  /** Zero is the current one. */
  readonly revision: number;
  readonly limit?: number;
  readonly withValues?: boolean;
  readonly isDescending?: boolean;
}

export interface EtcdPage {
  readonly items: readonly EtcdItem[];
  /** The number of keys in the whole range. */
  readonly count: number;
}

export interface EtcdLease {
  readonly id: string;
  readonly grantedSeconds: number;
  readonly remainingSeconds: number;
  readonly keys: readonly Key[];
}

type Fields<Name extends string> = Partial<Readonly<Record<Name, string>>>;
type ItemBody = Fields<'key' | 'value' | 'create_revision' | 'mod_revision' | 'version' | 'lease'>;

/** As a start it is the first key, and as an end it means no end. */
const ZERO = '\0' as Key;

const call = <T>(keyspace: string, route: string, body: object, signal: AbortSignal): Promise<T> =>
  sendJson<T>('POST', `v1/etcd/${encodeURIComponent(keyspace)}/v3/${route}`, body, { isRead: true, signal });

const decode = (base64 = ''): Key => atob(base64) as Key;
const hexOf = (id: string): string => BigInt.asUintN(64, BigInt(id)).toString(16).padStart(16, '0');

export const isCompacted = (failure: unknown): boolean => failure instanceof Problem && failure.detail.endsWith('has been compacted');

export const isFuture = (failure: unknown): boolean => failure instanceof Problem && failure.detail.endsWith('is a future revision');

/** The keys that start with a prefix. */
export function rangeOfPrefix(prefix: Key): { readonly from: Key; readonly end: Key } {
  const kept = prefix.replace(/\xff+$/, '');
  const end = kept && `${kept.slice(0, -1)}${String.fromCharCode(kept.charCodeAt(kept.length - 1) + 1)}`;
  return { from: prefix || ZERO, end: (end || ZERO) as Key };
}

export async function readRange(keyspace: string, range: EtcdRange, signal: AbortSignal): Promise<EtcdPage> {
  const { from, end = NO_KEY, revision, limit = 1, withValues = false, isDescending = false } = range;
  const request = {
    key: btoa(from), range_end: btoa(end), revision: String(revision), limit, keys_only: !withValues,
    sort_order: isDescending ? 'DESCEND' : 'NONE',
  };
  const { kvs = [], count } = await call<Fields<'count'> & { kvs?: readonly ItemBody[] }>(keyspace, 'kv/range', request, signal);
  return { items: kvs.map(itemOf), count: Number(count ?? 0) };
}

const itemOf = (body: ItemBody): EtcdItem => ({
  key: decode(body.key),
  value: decode(body.value),
  created: Number(body.create_revision),
  modified: Number(body.mod_revision),
  version: Number(body.version),
  lease: body.lease ? hexOf(body.lease) : null,
});

/** The IDs of all leases, in ascending order. */
export async function readLeaseIds(keyspace: string, signal: AbortSignal): Promise<readonly string[]> {
  const { leases = [] } = await call<{ leases?: readonly { ID: string }[] }>(keyspace, 'lease/leases', {}, signal);
  return leases.map(({ ID }) => hexOf(ID));
}

/** Null if the lease has ended. */
export async function readLease(keyspace: string, id: string, withKeys: boolean, signal: AbortSignal): Promise<EtcdLease | null> {
  const request = { ID: BigInt.asIntN(64, BigInt(`0x${id}`)).toString(), keys: withKeys };
  type Body = Fields<'TTL' | 'grantedTTL'> & { keys?: readonly string[] };
  const { TTL, grantedTTL, keys = [] } = await call<Body>(keyspace, 'lease/timetolive', request, signal);
  return grantedTTL ? { id, grantedSeconds: Number(grantedTTL), remainingSeconds: Number(TTL ?? 0), keys: keys.map(decode) } : null;
}
