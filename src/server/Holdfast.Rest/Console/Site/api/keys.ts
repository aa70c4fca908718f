// The calls on keys and their values (docs/reference/http-api.md).
import { databaseOf, OTHER_DATABASES, spansDatabases, STORED_EMPTY_KEY } from './databases.js';
import { ask, askJson, type Question } from './http.js';
import { keyParameters, readKey, type Key } from './key.js';
import { Problem } from './problem.js';
import type { Schemas } from './types.js';

/** One line of a listing: a key with the beginning of its value, or with its type where that is no string, or a folder of keys. */
export type Listed =
  | { readonly folder: true; readonly key: Key }
  | { readonly folder: false; readonly key: Key; readonly type: string; readonly expires: number | null }
  | { readonly folder: false; readonly key: Key; readonly size: number; readonly beginning: Uint8Array<ArrayBuffer>; readonly expires: number | null };

export interface ListingPage {
  readonly items: readonly Listed[];
  /** Where the next page begins, as the API wants it back; null at the end. */
  readonly next: string | null;
  readonly isOld: boolean;
}

/** A value, or its beginning. */
export interface Stored {
  readonly key: Key;
  readonly bytes: Uint8Array<ArrayBuffer>;
  readonly size: number;
  readonly revision: number;
  /** When the key expires, by this browser's clock; null: never. */
  readonly expires: number | null;
  readonly partition: string | null;
  /** Whether a replica answered, because the key's partition has no leader. Newer writes may be missing. */
  readonly isOld: boolean;
}

/** What is under a prefix, as far as it was counted. */
export type CountBody = Schemas['Count'];

const PATH = 'v1/kv';
const PREVIEW_BYTES = 128;
/** Deleting many keys takes as long as there are keys, and the answer comes at the end. */
const DAY_MS = 86_400_000;

const afterMs = (ttl: number | null): number | null => (ttl === null ? null : Date.now() + ttl);

interface Answer {
  readonly response: Response;
  readonly isOld: boolean;
}

/** Reads from the leaders. While a partition has none, its replicas still know what they had. */
async function askLeaders(question: Question): Promise<Answer> {
  try {
    return { response: await ask(PATH, question), isOld: false };
  } catch (failure) {
    if (!(failure instanceof Problem && failure.code === 'no-leader')) throw failure;
    const { 'If-None-Match': _, ...headers } = question.headers ?? {};
    const response = await ask(PATH, { ...question, headers, query: { ...question.query, consistency: 'stale' } }).catch(() => { throw failure; });
    return { response, isOld: true };
  }
}

interface PageOptions {
  readonly after: string | null;
  readonly limit: number;
  /** Lists only keys of this type. */
  readonly type?: string | null;
  readonly signal: AbortSignal;
}

/** Lists the keys of the prefix's own database. Every page but the last is full. */
export async function listKeys(prefix: Key, options: PageOptions): Promise<ListingPage> {
  const page = await listStored(prefix, options);
  if (!spansDatabases(prefix)) return page;
  const own = page.items.filter(({ key }) => databaseOf(key) === 0);
  const items = await Promise.all(own.map((item) => showEmptyKey(item, options)));
  if (page.next === null || items.length === page.items.length) return { ...page, items };
  const rest = await listKeys(prefix, { ...options, after: page.next, limit: options.limit - items.length });
  return { items: [...items, ...rest.items], next: rest.next, isOld: page.isOld || rest.isOld };
}

/** The stored name of the empty key has a colon, so listings put it in a folder. */
async function showEmptyKey(item: Listed, options: PageOptions): Promise<Listed> {
  if (!item.folder || !STORED_EMPTY_KEY.startsWith(item.key)) return item;
  const { items: [only], next } = await listStored(item.key, { ...options, after: null, limit: 1 });
  return only?.key === STORED_EMPTY_KEY && next === null ? only : item;
}

async function listStored(prefix: Key, { after, limit, type = null, signal }: PageOptions): Promise<ListingPage> {
  const { response, isOld } = await askLeaders({
    query: { ...keyParameters({ prefix }), after, limit, type, delimiter: ['/', ':'], preview: PREVIEW_BYTES },
    signal,
  });
  const { items, next } = await response.json() as Schemas['Listing'];
  return { items: items.map(readItem), next, isOld };
}

function readItem(item: Schemas['Listing']['items'][number]): Listed {
  if ('prefix' in item) return { folder: true, key: readKey(item.prefix, item.prefix_encoding) };
  const key = readKey(item.key, item.key_encoding);
  if (item.type !== undefined) return { folder: false, key, type: item.type, expires: afterMs(item.ttl) };
  // With `preview`, every string has a value and a size.
  const { value = '', encoding, size = 0, ttl } = item;
  const beginning = encoding === 'base64' ? Uint8Array.from(atob(value), (letter) => letter.charCodeAt(0)) : new TextEncoder().encode(value);
  return { folder: false, key, size, beginning, expires: afterMs(ttl) };
}

/** Counts the keys of the prefix's own database. */
export async function countKeys(prefix: Key, most: number, question: Question = {}): Promise<CountBody> {
  const count = (range: Readonly<Record<string, Key>>): Promise<CountBody> =>
    askJson(PATH, { ...question, query: { ...keyParameters({ prefix, ...range }), count: most } });
  if (!spansDatabases(prefix)) return await count({});
  const [low, high] = await Promise.all([count({ end: OTHER_DATABASES.start }), count({ start: OTHER_DATABASES.end })]);
  const sum = (field: 'keys' | 'bytes' | 'expiring'): number => low[field] + high[field];
  return { keys: sum('keys'), bytes: sum('bytes'), expiring: sum('expiring'), complete: low.complete && high.complete };
}

/** The revision of a key of any type; null if it doesn't exist, or the user may not list keys. */
export async function readRevision(key: Key, signal: AbortSignal): Promise<number | null> {
  try {
    const { response } = await askLeaders({ query: { ...keyParameters({ prefix: key }), limit: 1, preview: 1 }, signal });
    const { items: [first] } = await response.json() as Schemas['Listing'];
    return first && 'key' in first && readKey(first.key, first.key_encoding) === key ? first.revision : null;
  } catch (failure) {
    if (failure instanceof Problem && failure.status === 403) return null;
    throw failure;
  }
}

/** Where a browser finds a value, or all pairs under a prefix, by itself. */
export const valueQuery = (key: Key): NonNullable<Question['query']> => keyParameters({ key });
export const pairsQuery = (prefix: Key): NonNullable<Question['query']> => keyParameters({ prefix });

export interface ReadOptions {
  /** Only the first bytes of the value; all of it when left out. */
  readonly first?: number;
  readonly signal?: AbortSignal;
}

/** Reads a key; null when there is none. */
export const readValue = (key: Key, options: ReadOptions = {}): Promise<Stored | null> => read(key, options, {}) as Promise<Stored | null>;

/** Reads a key that has another revision than this one by now. */
export const readNewer = (key: Key, revision: number, options: ReadOptions): Promise<Stored | null | 'unchanged'> => read(key, options, { 'If-None-Match': `"${revision}"` });

async function read(key: Key, { first, signal }: ReadOptions, condition: Readonly<Record<string, string>>): Promise<Stored | null | 'unchanged'> {
  const headers = { ...condition, ...(first !== undefined && { Range: `bytes=0-${first - 1}` }) };
  try {
    const { response, isOld } = await askLeaders({ query: valueQuery(key), headers, ...(signal && { signal }) });
    return response.status === 304 ? 'unchanged' : { ...storedOf(key, response.headers, new Uint8Array(await response.arrayBuffer())), isOld };
  } catch (failure) {
    if (!(failure instanceof Problem)) throw failure;
    // An empty value has no first byte to ask for (RFC 9110 §15.5.17).
    if (failure.status === 416 && first !== undefined) return await read(key, signal ? { signal } : {}, condition);
    if (failure.code === 'not-found') return null;
    throw failure;
  }
}

function storedOf(key: Key, headers: Headers, bytes: Uint8Array<ArrayBuffer>): Omit<Stored, 'isOld'> {
  const ttl = headers.get('Holdfast-Ttl');
  return {
    key,
    bytes,
    size: Number(/\/(\d+)$/.exec(headers.get('Content-Range') ?? '')?.[1] ?? bytes.length),
    revision: Number(headers.get('Holdfast-Revision')),
    expires: afterMs(ttl === null ? null : Number(ttl)),
    partition: headers.get('Holdfast-Partition'),
  };
}

/** What a write is based on: the revision that was seen, or that there is no such key. */
export type Basis = number | 'absent';

/** Lets a write take effect once, however often it is sent. */
const once = (): Record<string, string> => ({ 'Idempotency-Key': crypto.getRandomValues(new Uint32Array(4)).join('-') });
const onBasis = (basis: Basis): Record<string, string> => ({ ...once(), ...(basis === 'absent' ? { 'If-None-Match': '*' } : { 'If-Match': `"${basis}"` }) });

/** Sets a key and gives its new revision. Fails with `isOutdated` when the key isn't what the write is based on. */
export async function writeValue(key: Key, bytes: Uint8Array<ArrayBuffer>, expires: number | null, basis: Basis): Promise<number> {
  const ttl = expires === null ? null : `${Math.max(1, expires - Date.now())}ms`;
  const query = { ...valueQuery(key), ttl };
  const { revision } = await askJson<Schemas['Put']>(PATH, { method: 'PUT', query, headers: onBasis(basis), body: bytes });
  return revision;
}

export async function deleteValue(key: Key, basis: number): Promise<void> {
  await ask(PATH, { method: 'DELETE', query: valueQuery(key), headers: onBasis(basis) });
}

/** Deletes all keys that begin with a prefix, and gives how many there were. It ends early when the page is closed. */
export async function deleteAll(prefix: Key): Promise<number> {
  const query = keyParameters({ prefix });
  const { deleted } = await askJson<Schemas['Clear']>(PATH, { method: 'DELETE', query, headers: once(), patienceMs: DAY_MS });
  return deleted;
}

export const isOutdated = (failure: unknown): boolean => failure instanceof Problem && failure.status === 412;
