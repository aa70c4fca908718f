// All databases share one key space: a stored key is its database's prefix and then its name (docs/guides/redis.md).
import { NO_KEY, type Key } from './key.js';

export const DATABASE_COUNT = 16;

/** The name under which the empty key of database 0 is stored and listed. */
export const STORED_EMPTY_KEY = '\xffdb0:{06S}' as Key;

/** The keys of databases 1 to 15 are in this range. */
export const OTHER_DATABASES = { start: '\xffdb1' as Key, end: '\xffdb:' as Key } as const;

export const databaseOf = (key: Key): number => Number(/^\xffdb([1-9]|1[0-5]):/.exec(key)?.[1] ?? 0);

/** The stored form of a name or prefix. Without one, it is the prefix of the whole database. */
export const inDatabase = (database: number, name: Key = NO_KEY): Key => (database === 0 ? name : `\xffdb${database}:${name}` as Key);

export const rootOf = (key: Key): Key => inDatabase(databaseOf(key));

/** A key or prefix as Redis clients and rules name it. */
export const nameOf = (key: Key): Key => (key === STORED_EMPTY_KEY ? NO_KEY : key.slice(rootOf(key).length) as Key);

/** Whether a prefix in database 0 also covers stored keys of other databases. */
export const spansDatabases = (prefix: Key): boolean => /^(?:\xff(?:d(?:b(?:[1-9]|1[0-5])?)?)?)?$/.test(prefix);
