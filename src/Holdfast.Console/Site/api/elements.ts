// What keys of other types than strings hold. It is read with Redis' commands (docs/reference/http-api.md).
import { bytesIn, listIn, nameIn, pairsIn, run, type Command, type Named } from './commands.js';
import { ask } from './http.js';
import { keyParameters, type Key } from './key.js';
import { Problem } from './problem.js';
import type { Schemas } from './types.js';

export type KeyType = NonNullable<Schemas['Pair']['type']>;
export type CollectionType = Exclude<KeyType, 'stream'>;

type Bytes = Uint8Array<ArrayBuffer>;

export interface Kind {
  readonly type: KeyType;
  /** When the key expires, by this browser's clock; null: never. */
  readonly expires: number | null;
}

/** A collection, or its beginning. */
export interface Collection {
  readonly type: CollectionType;
  /** How many elements it has. */
  readonly count: number;
  /** Elements, members with their scores, or fields with their values. */
  readonly rows: readonly (readonly Bytes[])[];
  /** For a hash with expiring fields: when the field in each row expires, by this browser's clock; null: never. */
  readonly expiries: readonly (number | null)[] | null;
}

/** The commands that count and show so many elements. */
const READING: Readonly<Record<CollectionType, (key: string, most: string) => readonly Command[]>> = {
  list: (key, most) => [['LLEN', key], ['LRANGE', key, '0', most]],
  set: (key, most) => [['SCARD', key], ['SSCAN', key, '0', 'COUNT', most]],
  zset: (key, most) => [['ZCARD', key], ['ZRANGE', key, '0', most, 'WITHSCORES']],
  hash: (key, most) => [['HLEN', key], ['HSCAN', key, '0', 'COUNT', most]],
};

/** What a key holds that is no string; null when it holds nothing of the kind by now. */
export async function readKind(of: Named, signal: AbortSignal): Promise<Kind | null> {
  const [spelled, left] = await run(of, [['TYPE', of.name], ['PTTL', of.name]], { signal });
  const type: string = nameIn(spelled);
  return type === 'stream' || type in READING ? { type: type as KeyType, expires: Number(left) < 0 ? null : Date.now() + Number(left) } : null;
}

/** The first elements of a collection. */
export async function readCollection(of: Named, type: CollectionType, most: number, signal: AbortSignal): Promise<Collection> {
  const [count, shown] = await run(of, READING[type](of.name, String(most - 1)), { signal });
  const found = type === 'set' || type === 'hash' ? listIn(shown)[1] : shown;
  const rows = type === 'zset' || type === 'hash' ? pairsIn(found) : listIn(found).map((element) => [element]);
  const cells = rows.map((row) => row.map(bytesIn));
  const expiries = type === 'hash' ? await readExpiries(of, cells.map(([field]) => field!), signal) : null;
  return { type, count: Number(count), rows: cells, expiries };
}

/** When fields expire; null if none does. Commands over HTTP can only name fields that are text, so the others get NaN. */
async function readExpiries(of: Named, fields: readonly Bytes[], signal: AbortSignal): Promise<readonly (number | null)[] | null> {
  const names = fields.map(textOf);
  if (names.length === 0) return null;
  try {
    const [ttls] = await run(of, [['HPTTL', of.name, 'FIELDS', String(names.length), ...names.map((name) => name ?? '')]], { signal });
    // -1 is a field without a TTL, and -2 one that was removed after it was read.
    const expiries = listIn(ttls).map((ttl, at) => (names[at] === null ? NaN : Number(ttl) < 0 ? null : Date.now() + Number(ttl)));
    return expiries.some(Boolean) ? expiries : null;
  } catch (failure) {
    // The fields are still shown to a user who may not run HPTTL, and during an upgrade.
    if (failure instanceof Problem && failure.status < 500) return null;
    throw failure;
  }
}

function textOf(bytes: Bytes): string | null {
  try {
    return new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(bytes);
  } catch {
    return null;
  }
}

/** Deletes a key, whatever it holds. */
export async function deleteKey(key: Key): Promise<void> {
  await ask('v1/kv', { method: 'DELETE', query: keyParameters({ key }), headers: { 'Idempotency-Key': crypto.getRandomValues(new Uint32Array(4)).join('-') } });
}
