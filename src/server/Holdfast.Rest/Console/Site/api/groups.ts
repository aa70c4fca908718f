// The consumer groups of a stream.
import { argument, listIn, nameIn, pairsIn, run, write, type Named, type Result } from './commands.js';
import type { Key } from './key.js';

/** Names of groups and consumers hold any bytes, as keys do. */
export interface Group {
  readonly name: Key;
  readonly consumers: number;
  readonly pending: number;
  /** How many entries it has yet to read; null where deleted entries leave that unknown. */
  readonly lag: number | null;
  readonly lastDelivered: string;
}

export interface Consumer {
  readonly name: Key;
  readonly pending: number;
  readonly idleMs: number;
}

export interface Pending {
  readonly id: string;
  readonly consumer: Key;
  readonly idleMs: number;
  readonly deliveries: number;
}

/** Which of a group's pending entries are wanted. */
export interface PendingPlace {
  readonly group: Key;
  /** Null: those of all. */
  readonly consumer: Key | null;
  /** Null: from the oldest on. */
  readonly after: string | null;
}

export interface Members {
  readonly place: PendingPlace;
  /** Those with the most pending entries first. */
  readonly consumers: readonly Consumer[];
  readonly pending: readonly Pending[];
  readonly hasMore: boolean;
}

const PAGE_PENDING = 50;

const fieldsIn = (result: Result): Readonly<Record<string, Result>> => Object.fromEntries(pairsIn(result).map(([name, value]) => [nameIn(name), value]));

/** XINFO STREAM would also bring two entries, however large. */
export async function readSummary(of: Named, signal: AbortSignal): Promise<{ readonly length: number; readonly groups: readonly Group[] }> {
  const [length, groups] = await run(of, [['XLEN', of.name], ['XINFO', 'GROUPS', of.name]], { signal });
  return {
    length: Number(length),
    groups: listIn(groups).map(fieldsIn).map(({ name, consumers, pending, lag, 'last-delivered-id': last }) =>
      ({ name: nameIn(name), consumers: Number(consumers), pending: Number(pending), lag: lag === null ? null : Number(lag), lastDelivered: nameIn(last) })),
  };
}

export async function readMembers(of: Named, place: PendingPlace, signal: AbortSignal): Promise<Members> {
  const group = argument(place.group);
  const [consumers, pending] = await run(of, [
    ['XINFO', 'CONSUMERS', of.name, group],
    ['XPENDING', of.name, group, place.after === null ? '-' : `(${place.after}`, '+', String(PAGE_PENDING + 1), ...(place.consumer === null ? [] : [argument(place.consumer)])],
  ], { signal });
  return {
    place,
    consumers: listIn(consumers).map(fieldsIn).map((one) => ({ name: nameIn(one.name), pending: Number(one.pending), idleMs: Number(one.idle) }))
      .sort((a, b) => b.pending - a.pending),
    pending: listIn(pending).slice(0, PAGE_PENDING).map(listIn)
      .map(([id, consumer, idle, deliveries]) => ({ id: nameIn(id), consumer: nameIn(consumer), idleMs: Number(idle), deliveries: Number(deliveries) })),
    hasMore: listIn(pending).length > PAGE_PENDING,
  };
}

/** Gives how many of them were still pending. */
export async function acknowledge(of: Named, group: Key, ids: readonly string[]): Promise<number> {
  return Number(await write(of, ['XACK', of.name, argument(group), ...ids]));
}
