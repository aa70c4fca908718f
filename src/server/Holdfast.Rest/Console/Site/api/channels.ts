// Pub/sub channels of the whole cluster. Their names can hold any bytes, like keys.
import { sendJson, type Question } from './http.js';
import { textOf, type Key } from './key.js';

export type SubscriptionKind = 'channel' | 'pattern' | 'shard_channel';

export interface Subscription {
  readonly kind: SubscriptionKind;
  readonly name: Key;
}

export interface Channel {
  readonly name: Key;
  /** Null if the name is not UTF-8, because a command over HTTP can't contain it. */
  readonly subscribers: number | null;
}

export interface Channels {
  /** The first `MAX_COUNTED` by name, sorted by their number of subscribers. */
  readonly channels: readonly Channel[];
  readonly total: number;
  /** The number of subscribed patterns. */
  readonly patterns: number;
}

export const MAX_COUNTED = 5000;

const run = async <T>(command: readonly string[], question: Question = {}): Promise<T> => (await sendJson<{ readonly result: T }>(
  'POST', 'v1/command', command, { ...question, headers: { 'Upstash-Encoding': 'base64' } })).result;

/** The channels that have subscribers and whose names contain a text. */
export async function readChannels(isShard: boolean, part: string, question: Question): Promise<Channels> {
  const pubsub = <T>(...words: readonly string[]): Promise<T> => run<T>(['PUBSUB', ...words], { ...question, isRead: true });
  const prefix = isShard ? 'SHARD' : '';
  const found = await pubsub<readonly string[]>(`${prefix}CHANNELS`, `*${part.replace(/[*?[\]\\]/g, '\\$&')}*`);
  const names = found.map((name) => atob(name) as Key).sort().slice(0, MAX_COUNTED);
  const countable = names.filter((name) => textOf(name) !== null);
  const pairs = await pubsub<readonly unknown[]>(`${prefix}NUMSUB`, ...countable.map((name) => textOf(name) ?? ''));
  const counts = new Map(countable.map((name, at) => [name, Number(pairs[2 * at + 1])]));
  const channels = names.map((name) => ({ name, subscribers: counts.get(name) ?? null }));
  channels.sort((a, b) => (b.subscribers ?? 0) - (a.subscribers ?? 0));
  return { channels, total: found.length, patterns: isShard ? 0 : await pubsub<number>('NUMPAT') };
}

/** Returns the number of receivers. */
export const publish = (isShard: boolean, channel: string, message: string): Promise<number> =>
  run([isShard ? 'SPUBLISH' : 'PUBLISH', channel, message]);

/** `URLSearchParams` would encode the names as UTF-8 a second time. */
const percentEncode = (name: Key): string => name.replace(/\W/g, (byte) => `%${byte.charCodeAt(0).toString(16).padStart(2, '0')}`);

export const subscribePath = (subscriptions: readonly Subscription[]): string =>
  `v1/subscribe?${subscriptions.map(({ kind, name }) => `${kind}=${percentEncode(name)}`).join('&')}`;
