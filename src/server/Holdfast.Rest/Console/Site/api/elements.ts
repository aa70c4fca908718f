// Reads keys of other types than strings, with Redis commands (docs/reference/http-api.md).
import { argument, listIn, named, nameIn, pairsIn, run, type Command, type Named, type Result } from './commands.js';
import { ask } from './http.js';
import { keyParameters, NO_KEY, type Key } from './key.js';
import { Problem } from './problem.js';

/** The types whose elements the console shows. */
export type KeyType = 'list' | 'set' | 'zset' | 'hash' | 'stream';
export type CollectionType = Exclude<KeyType, 'stream'>;

export interface Kind {
  readonly type: string;
  /** When the key expires, by this browser's clock; null: never. */
  readonly expires: number | null;
}

export interface Collection extends Named {
  readonly type: CollectionType;
}

/** Names and values hold any bytes, as keys do. */
export interface Element {
  /** A hash field, a member, or an element of a list. */
  readonly name: Key;
  /** A field's value or a member's score. Empty in lists and sets. */
  readonly value: Key;
  /** The index in a list, or the rank in a sorted set unless the member was found by a search. */
  readonly index?: number;
  /** When a field expires: by this browser's clock, and exactly as the cluster reports it. */
  readonly expiry?: { readonly time: number; readonly deadline: string };
  readonly surroundings?: Surroundings;
}

/** Identifies an element of a list after its index has changed. */
export interface Surroundings {
  /** The first bytes of its neighbors; null if there is none. */
  readonly before: Key | null;
  readonly after: Key | null;
  /** Whether an equal element was read with it. */
  readonly isRepeated: boolean;
}

/** Selects the elements whose name or value contains some bytes. */
export interface Filter {
  readonly text: Key;
  readonly part: 'name' | 'value';
}

export interface Step {
  readonly elements: readonly Element[];
  /** The cursor of the next step; null at the end. */
  readonly next: string | null;
  /** How many bytes were read, including those of elements that the filter dropped. */
  readonly size: number;
}

/** Examines about `count` elements, starting at a cursor. */
export type ReadStep = (cursor: string, count: number) => Promise<Step>;

export const NEIGHBOR_BYTES = 256;

const LENGTH_COMMANDS: Readonly<Record<CollectionType, string>> = { list: 'LLEN', set: 'SCARD', zset: 'ZCARD', hash: 'HLEN' };

/** What a key holds that is no string; null when it holds nothing of the kind by now. */
export async function readKind(of: Named, signal: AbortSignal): Promise<Kind | null> {
  const [spelled, left] = await run(of, [['TYPE', of.name], ['PTTL', of.name]], { signal });
  const type: string = nameIn(spelled);
  const expires = Number(left) < 0 ? null : Date.now() + Number(left);
  return type === 'none' || type === 'string' ? null : { type, expires };
}

export const isCollection = (type: string): type is CollectionType => type in LENGTH_COMMANDS;

export async function readLength(of: Collection, signal: AbortSignal): Promise<number> {
  const [length] = await run(of, [[LENGTH_COMMANDS[of.type], of.name]], { signal });
  return Number(length);
}

/** The number of keys in each database that has any. */
export async function readDatabaseSizes(signal: AbortSignal): Promise<ReadonlyMap<number, number>> {
  const [info] = await run(named(NO_KEY), [['INFO', 'keyspace']], { signal });
  return new Map([...nameIn(info).matchAll(/^db(\d+):keys=(\d+)/gm)].map(([, database, keys]) => [Number(database), Number(keys)]));
}

/** Whether cursors are indexes. Otherwise they come from a scan, and can only be followed forward. */
export const isIndexed = (type: CollectionType, filter: Filter | null): boolean => type === 'list' || (type === 'zset' && filter === null);

export const stepsOf = (of: Collection, filter: Filter | null, signal: AbortSignal): ReadStep => async (cursor, count) => {
  const read = of.type === 'list' ? readList : isIndexed(of.type, filter) ? readRanks : scan;
  const { elements, next } = await read(of, { cursor, count, filter, signal });
  const matches = filter ? elements.filter((element) => element[filter.part].includes(filter.text)) : elements;
  const size = elements.reduce((sum, element) => sum + sizeOf(element), 0);
  return { elements: await withExpiries(of, matches, signal), next, size };
};

export const sizeOf = ({ name, value }: Element): number => name.length + value.length;

interface StepOptions {
  readonly cursor: string;
  readonly count: number;
  readonly filter: Filter | null;
  readonly signal: AbortSignal;
}

async function readList(of: Collection, { cursor, count, signal }: StepOptions): Promise<Omit<Step, 'size'>> {
  const [start, end] = [Number(cursor), Number(cursor) + count];
  // A step of one element is the last resort when replies are too long, so it reads no neighbors.
  const margin = count > 1 ? 1 : 0;
  const first = Math.max(0, start - margin);
  // The range comes last, because a pipeline ends after a large reply.
  const [length, range] = await run(of, [['LLEN', of.name], ['LRANGE', of.name, String(first), String(end - 1 + margin)]], { signal });
  const names = listIn(range).map(nameIn);
  const counts = new Map<Key, number>();
  for (const name of names) counts.set(name, (counts.get(name) ?? 0) + 1);
  const neighbor = (at: number): Key | null => (names[at]?.slice(0, NEIGHBOR_BYTES) ?? null) as Key | null;
  const elements = names.map((name, at) => ({
    name,
    value: NO_KEY,
    index: first + at,
    surroundings: { before: neighbor(at - 1), after: neighbor(at + 1), isRepeated: counts.get(name) !== 1 },
  }));
  return { elements: elements.slice(start - first, end - first), next: end < Number(length) ? String(end) : null };
}

async function readRanks(of: Collection, { cursor, count, signal }: StepOptions): Promise<Omit<Step, 'size'>> {
  const end = Number(cursor) + count;
  const [length, range] = await run(of, [['ZCARD', of.name], ['ZRANGE', of.name, cursor, String(end - 1), 'WITHSCORES']], { signal });
  const elements = pairsIn(range).map((pair, at) => ({ ...elementIn(pair), index: Number(cursor) + at }));
  return { elements, next: end < Number(length) ? String(end) : null };
}

async function scan(of: Collection, { cursor, count, filter, signal }: StepOptions): Promise<Omit<Step, 'size'>> {
  const command = of.type === 'hash' ? 'HSCAN' : of.type === 'set' ? 'SSCAN' : 'ZSCAN';
  const match = filter?.part === 'name' ? ['MATCH', argument(`*${filter.text.replace(/[*?[\]\\]/g, '\\$&')}*` as Key)] : [];
  const [reply] = await run(of, [[command, of.name, cursor, 'COUNT', String(count), ...match]], { signal });
  const [next, found] = listIn(reply);
  const elements = of.type === 'set' ? listIn(found).map((name) => ({ name: nameIn(name), value: NO_KEY })) : pairsIn(found).map(elementIn);
  return { elements, next: nameIn(next) === '0' ? null : nameIn(next) };
}

const elementIn = ([name, value]: readonly [Result, Result]): Element => ({ name: nameIn(name), value: nameIn(value) });

/** Reads a field or member by its exact name; null if there is none. */
export async function lookUp(of: Collection, name: Key, signal: AbortSignal): Promise<Element | null> {
  const command = of.type === 'hash' ? 'HGET' : of.type === 'set' ? 'SISMEMBER' : 'ZSCORE';
  const [found] = await run(of, [[command, of.name, argument(name)]], { signal });
  if (found === null || found === 0) return null;
  return (await withExpiries(of, [{ name, value: found === 1 ? NO_KEY : nameIn(found) }], signal))[0] ?? null;
}

/** Reads what has become of an element. In a list, that is the element at the same index, if its neighbors are still the same. */
export async function readCurrent(of: Collection, { name, index, surroundings: seen }: Element): Promise<Element | null> {
  const { signal } = new AbortController();
  if (!seen) return await lookUp(of, name, signal);
  const { elements: [now] } = await readList(of, { cursor: String(index), count: 2, filter: null, signal });
  const isSamePlace = (['before', 'after'] as const).every((side) => seen[side] === null || seen[side] === now?.surroundings?.[side]);
  return now && isSamePlace ? now : null;
}

async function withExpiries(of: Collection, elements: readonly Element[], signal: AbortSignal): Promise<readonly Element[]> {
  if (of.type !== 'hash' || elements.length === 0) return elements;
  const ofFields = (command: string): Command =>
    [command, of.name, 'FIELDS', String(elements.length), ...elements.map(({ name }) => argument(name))];
  try {
    const [ttls, deadlines] = await run(of, [ofFields('HPTTL'), ofFields('HPEXPIRETIME')], { signal });
    return elements.map((element, at) => {
      // -1 is a field without a TTL, and -2 one that was removed after it was read.
      const ttl = Number(listIn(ttls)[at]);
      return ttl < 0 ? element : { ...element, expiry: { time: Date.now() + ttl, deadline: String(listIn(deadlines)[at]) } };
    });
  } catch (failure) {
    // The fields are still shown to a user who may not run HPTTL, and during an upgrade.
    if (failure instanceof Problem && failure.status < 500) return elements;
    throw failure;
  }
}

/** Deletes a key, whatever it holds. */
export async function deleteKey(key: Key): Promise<void> {
  const headers = { 'Idempotency-Key': crypto.getRandomValues(new Uint32Array(4)).join('-') };
  await ask('v1/kv', { method: 'DELETE', query: keyParameters({ key }), headers });
}
