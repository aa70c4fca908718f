// Writes to keys of other types than strings.
import { argument, nameIn, write, type Argument, type Command, type Named, type Result } from './commands.js';
import type { Collection, CollectionType, Element, KeyType } from './elements.js';
import type { Key } from './key.js';
import { ADD_EXPIRING_FIELD, CHANGE, CREATE, REMOVE } from './scripts.js';

/** An element as the user wants it to be. */
export interface NewElement {
  readonly name: Key;
  readonly value: Key;
  /** When a field expires, by this browser's clock; null: never. */
  readonly expires: number | null | 'keep';
  /** Where an element is added to a list. */
  readonly end: 'head' | 'tail';
}

/** `stale`: the element is no longer as it was read. `taken`: another element has the new name. Neither writes anything. */
export type Outcome = 'done' | 'stale' | 'taken';

type Action = 'add' | 'change' | 'remove';

const FIELD_CHECK = ['eval', 'hget', 'hpexpiretime'];
const LIST_CHECK = ['eval', 'lindex', 'llen', 'lpos', 'lset'];

/** The commands that the user must be allowed to run. */
export const COMMANDS_FOR: Readonly<Record<CollectionType, Readonly<Record<Action, readonly string[]>>>> = {
  hash: { add: ['hsetnx'], change: [...FIELD_CHECK, 'hset', 'hdel', 'hpexpireat'], remove: [...FIELD_CHECK, 'hdel'] },
  list: { add: ['lpush', 'rpush'], change: LIST_CHECK, remove: [...LIST_CHECK, 'lrem'] },
  set: { add: ['sadd'], change: ['eval', 'sismember', 'sadd', 'srem'], remove: ['srem'] },
  zset: { add: ['zadd'], change: ['eval', 'zscore', 'zadd', 'zrem'], remove: ['eval', 'zscore', 'zrem'] },
};

export const FIELD_EXPIRY_COMMANDS = ['eval', 'hpexpiretime', 'hpexpire'];

const FIRST_WRITES: Readonly<Record<KeyType, string>> = { hash: 'hset', list: 'rpush', set: 'sadd', zset: 'zadd', stream: 'xadd' };

export const commandsToCreate = (type: KeyType): readonly string[] => ['eval', 'exists', 'pexpire', FIRST_WRITES[type]];

const script = (of: Named, source: string, parameters: Command): Promise<Result> =>
  write(of, ['EVAL', source, '1', of.name, ...parameters]);

export const ttlOf = (expires: NewElement['expires']): string =>
  (typeof expires === 'number' ? String(Math.max(1, expires - Date.now())) : expires ?? 'none');

/** Returns false if the key exists. */
export async function createCollection(of: Named, type: KeyType, first: NewElement, expires: number | null): Promise<boolean> {
  const [name, value] = [argument(first.name), argument(first.value)];
  const parameters = { hash: [name, value], list: [name], set: [name], zset: [value, name], stream: ['*', name, value] }[type];
  return await script(of, CREATE, [ttlOf(expires), FIRST_WRITES[type], ...parameters]) === 1;
}

export async function addElement(of: Collection, element: NewElement): Promise<Outcome> {
  const [name, value] = [argument(element.name), argument(element.value)];
  const command = {
    hash: ['HSETNX', of.name, name, value],
    list: [element.end === 'head' ? 'LPUSH' : 'RPUSH', of.name, name],
    set: ['SADD', of.name, name],
    zset: ['ZADD', of.name, 'NX', value, name],
  }[of.type];
  const added = typeof element.expires === 'number'
    ? await script(of, ADD_EXPIRING_FIELD, [name, value, ttlOf(element.expires)])
    : await write(of, command);
  return added === 0 ? 'taken' : 'done';
}

export async function changeElement(of: Collection, seen: Element, { name, value, expires }: NewElement): Promise<Outcome> {
  const parameters = [...describe(of.type, seen, expires !== 'keep'), argument(name), argument(value), ttlOf(expires)];
  return nameIn(await script(of, CHANGE[of.type], parameters)) as Outcome;
}

export async function removeElement(of: Collection, seen: Element): Promise<Outcome> {
  if (of.type === 'set') return await write(of, ['SREM', of.name, argument(seen.name)]) === 0 ? 'stale' : 'done';
  const marker = `removed-${crypto.getRandomValues(new Uint32Array(4)).join('-')}`;
  return nameIn(await script(of, REMOVE[of.type], [...describe(of.type, seen, false), marker])) as Outcome;
}

/** The arguments of a script's check. A field's expiry must match only if it is being replaced. */
function describe(type: CollectionType, { name, value, index, expiry, surroundings }: Element, checksExpiry: boolean): Command {
  const neighbor = (bytes: Key | null = null): Argument => (bytes === null ? '' : argument(`=${bytes}` as Key));
  switch (type) {
    case 'hash': return [argument(name), argument(value), checksExpiry ? expiry?.deadline ?? '-1' : ''];
    case 'zset': return [argument(name), value];
    case 'set': return [argument(name)];
    case 'list': return [
      argument(name), String(index), String(surroundings?.isRepeated), neighbor(surroundings?.before), neighbor(surroundings?.after),
    ];
  }
}

/** Renames a key atomically, within its database. Returns false if the new name exists. */
export const renameCollection = async (of: Named, to: Named): Promise<boolean> => await write(of, ['RENAMENX', of.name, to.name]) === 1;

/** Returns false if there was nothing to change: the key is gone, or had no expiry to remove. */
export const setExpiry = async (of: Named, expires: number | null): Promise<boolean> =>
  await write(of, expires === null ? ['PERSIST', of.name] : ['PEXPIRE', of.name, ttlOf(expires)]) === 1;
