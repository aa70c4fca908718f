// Search indexes, through FT._LIST, FT.INFO and FT.SEARCH.
import { argument, type Command, listIn, named, nameIn, pairsIn, type Result, run } from './commands.js';
import { type Key, NO_KEY } from './key.js';

export interface Field {
  readonly name: Key;
  /** A hash field or a JSON path. */
  readonly source: Key;
  readonly type: string;
  /** The rest of its description, such as `dim 4` or `SORTABLE`. */
  readonly options: readonly Key[];
}

export interface Index {
  readonly name: Key;
  readonly isJson: boolean;
  readonly prefixes: readonly Key[];
  readonly fields: readonly Field[];
  readonly keys: number;
  readonly bytes: number;
  /** From 0 to 1 during a build, and otherwise null. */
  readonly progress: number | null;
  readonly buildFailure: Key | null;
  /** The keys whose values don't fit the schema, and one example. */
  readonly invalid: { readonly count: number; readonly key: Key; readonly error: Key };
}

export interface Query {
  readonly text: string;
  readonly offset: number;
}

export interface Hits {
  readonly total: number;
  readonly rows: readonly { readonly key: Key; readonly values: ReadonlyMap<string, Result> }[];
}

export const PAGE_ROWS = 25;
const QUERY_TIMEOUT_MS = 60_000;
const FIRST_DATABASE = named(NO_KEY);

const wordIn = (result: Result | undefined): Key => (typeof result === 'number' ? String(result) as Key : nameIn(result));

const mapIn = (result: Result | undefined): ReadonlyMap<string, Result> =>
  new Map(pairsIn(result).map(([name, value]) => [nameIn(name), value]));

export async function readIndexes(signal: AbortSignal): Promise<readonly Index[]> {
  const [names] = await run(FIRST_DATABASE, [['FT._LIST']], { signal });
  const commands = listIn(names).map(nameIn).sort().map((name) => ['FT.INFO', argument(name)]);
  return commands.length === 0 ? [] : (await run(FIRST_DATABASE, commands, { signal })).map(indexIn);
}

function indexIn(result: Result): Index {
  const info = mapIn(result);
  const [definition, errors] = [mapIn(info.get('index_definition')), mapIn(info.get('Index Errors'))];
  const number = (name: string): number => Number(wordIn(info.get(name)));
  const status = nameIn(errors.get('background indexing status'));
  return {
    name: nameIn(info.get('index_name')),
    isJson: nameIn(definition.get('key_type')) === 'JSON',
    prefixes: listIn(definition.get('prefixes')).map(nameIn),
    fields: listIn(info.get('attributes')).map(fieldIn),
    keys: number('num_docs'),
    bytes: Math.round(number('total_index_memory_sz_mb') * 2 ** 20),
    progress: number('indexing') > 0 ? number('percent_indexed') : null,
    buildFailure: status === 'OK' ? null : status,
    invalid: {
      count: number('hash_indexing_failures'),
      key: nameIn(errors.get('last indexing error key')),
      error: nameIn(errors.get('last indexing error')),
    },
  };
}

function fieldIn(result: Result): Field {
  const [, source = NO_KEY, , name = NO_KEY, , type = '', ...options] = listIn(result).map(wordIn);
  return { name, source, type, options };
}

/** The query runs in the server's default dialect, as in redis-cli, unless it ends with one such as `DIALECT 2`. */
export async function readHits(index: Index, { text, offset }: Query, signal: AbortSignal): Promise<Hits> {
  const [, query = '', dialect] = /^(.*?)(?:\sDIALECT\s+(\d+))?$/is.exec(text.trim()) ?? [];
  const options = ['NOCONTENT', 'LIMIT', String(offset), String(PAGE_ROWS), ...(dialect ? ['DIALECT', dialect] : [])];
  const [total, ...names] = await search(index, [query || '*', ...options], signal);
  const keys = names.map(nameIn);
  const values = keys.length === 0 ? null : await readValues(index, keys, signal);
  return { total: Number(total), rows: keys.map((key) => ({ key, values: mapIn(values?.get(key) ?? []) })) };
}

/** Reads only the schema's fields, since whole keys can be large. Dialect 3 returns all matches of a JSON path, in an array. */
async function readValues(index: Index, keys: readonly Key[], signal: AbortSignal): Promise<ReadonlyMap<string, Result>> {
  const counted = (names: readonly Key[]): Command => [String(names.length), ...names.map(argument)];
  const [, ...rows] = await search(index, [
    '*', 'INKEYS', ...counted(keys), 'RETURN', ...counted(index.fields.map(({ name }) => name)),
    'LIMIT', '0', String(PAGE_ROWS), 'DIALECT', '3',
  ], signal);
  return mapIn(rows);
}

const search = async ({ name }: Index, words: Command, signal: AbortSignal): Promise<readonly Result[]> =>
  listIn((await run(FIRST_DATABASE, [['FT.SEARCH', argument(name), ...words]], { signal, patienceMs: QUERY_TIMEOUT_MS }))[0]);
