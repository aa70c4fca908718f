// The entries of a stream.
import { bytesIn, listIn, mayBeTooLong, nameIn, pairsIn, run, write, type Named, type Result } from './commands.js';
import type { Key } from './key.js';

export interface Entry {
  readonly id: string;
  readonly fields: readonly (readonly [name: Key, value: Uint8Array<ArrayBuffer>])[];
  /** The bytes of its names and values. */
  readonly size: number;
}

/** Where a page begins, as XRANGE has it, and in which direction it goes on. */
export interface Place {
  readonly from: string;
  readonly to: 'older' | 'newer';
}

export interface EntryPage {
  /** The newest first. */
  readonly entries: readonly Entry[];
  /** Where the pages beside it begin; null at the ends. */
  readonly older: Place | null;
  readonly newer: Place | null;
  /** How many bytes were read for it. */
  readonly size: number;
}

/** Gives at most so many entries from a place on, in its direction. */
export type ReadRange = (place: Place, count: number) => Promise<readonly Entry[]>;

export const NEWEST: Place = { from: '+', to: 'older' };
export const OLDEST: Place = { from: '-', to: 'newer' };

const PAGE_ENTRIES = 50;
const PAGE_BYTES = 1024 * 1024;
const GROWTH = 8;
/** No range begins after it. */
const LAST_ID = '18446744073709551615-18446744073709551615';
/** Trimming takes as long as there are entries, and the answer comes at the end. */
const HOUR_MS = 3_600_000;

export const rangeOf = (of: Named, signal: AbortSignal): ReadRange => async ({ from, to }, count) => {
  const [found] = await run(of, [to === 'older' ? ['XREVRANGE', of.name, from, '-', 'COUNT', String(count)] : ['XRANGE', of.name, from, '+', 'COUNT', String(count)]], { signal });
  return listIn(found).map(entryIn);
};

export async function readPage(range: ReadRange, place: Place): Promise<EntryPage> {
  const { found, size, hasMore } = await gather(range, place);
  if (place.to === 'newer' && found.length === 0) return await readPage(range, NEWEST);
  // The last entry only shows that there is another page.
  const shown = hasMore ? found.slice(0, -1) : found;
  const entries = place.to === 'older' ? shown : shown.toReversed();
  const [hasOlder, hasNewer] = place.to === 'older' ? [hasMore, place !== NEWEST] : [place !== OLDEST, hasMore];
  return {
    entries,
    size,
    older: hasOlder ? { from: `(${entries.at(-1)!.id}`, to: 'older' } : null,
    newer: hasNewer ? entries[0] ? { from: `(${entries[0].id}`, to: 'newer' } : OLDEST : null,
  };
}

/** Entries come whole and may have megabytes, so it asks for few at first, and for more as far as those were small. */
async function gather(range: ReadRange, { from, to }: Place): Promise<{ readonly found: readonly Entry[]; readonly size: number; readonly hasMore: boolean }> {
  const found: Entry[] = [];
  let size = 0;
  while (found.length <= PAGE_ENTRIES && (size < PAGE_BYTES || found.length < 2)) {
    const place = { from: found.length > 0 ? `(${found.at(-1)!.id}` : from, to };
    const fitting = Math.ceil((PAGE_BYTES - size) / Math.max(1, ...found.map((entry) => entry.size)));
    let count = Math.max(1, Math.min(PAGE_ENTRIES + 1 - found.length, found.length * GROWTH, fitting));
    const more = await range(place, count).catch((failure: unknown) => {
      if (count === 1 || !mayBeTooLong(failure)) throw failure;
      return range(place, count = 1);
    });
    found.push(...more);
    size += more.reduce((sum, entry) => sum + entry.size, 0);
    if (more.length < count || (to === 'newer' && found.at(-1)?.id === LAST_ID)) return { found, size, hasMore: false };
  }

  return { found, size, hasMore: true };
}

/** Null when it was deleted. */
export async function readEntry(of: Named, id: string): Promise<Entry | null> {
  const [found] = await run(of, [['XRANGE', of.name, id, id]]);
  return listIn(found).map(entryIn)[0] ?? null;
}

function entryIn(result: Result): Entry {
  const [id, pairs] = listIn(result);
  const fields = pairsIn(pairs).map(([name, value]) => [nameIn(name), bytesIn(value)] as const);
  return { id: nameIn(id), fields, size: fields.reduce((sum, [name, value]) => sum + name.length + value.length, 0) };
}

/** Gives the new entry's ID; null when the stream is gone. */
export async function addEntry(of: Named, id: string, fields: readonly (readonly [string, string])[]): Promise<string | null> {
  const added = await write(of, ['XADD', of.name, 'NOMKSTREAM', id, ...fields.flat()]);
  return added === null ? null : nameIn(added);
}

export async function deleteEntry(of: Named, id: string): Promise<void> {
  await write(of, ['XDEL', of.name, id]);
}

/** Gives how many entries were deleted. */
export async function trim(of: Named, by: 'MAXLEN' | 'MINID', threshold: string): Promise<number> {
  return Number(await write(of, ['XTRIM', of.name, by, threshold], { patienceMs: HOUR_MS }));
}
