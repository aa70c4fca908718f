// Watches keys (docs/reference/http-api.md, "Watches"): from node to node, and from the last id on, so that each change comes once.
import { keyParameters, readKey, type Key } from './key.js';
import { FIRST_PAUSE_MS, isFinal, LONGEST_PAUSE_MS, openEvents, rest, type ServerEvent } from './stream.js';
import type { Schemas } from './types.js';

export interface Change {
  readonly kind: 'put' | 'delete' | 'expire' | 'evict';
  readonly key: Key;
  /** The beginning of the new value. */
  readonly value: ValueBeginning | null;
  readonly revision: number;
  readonly partition: number;
}

export interface ValueBeginning {
  readonly text: string;
  /** How many characters the whole value has, or bytes when it is no text. */
  readonly length: number;
  readonly isText: boolean;
}

/** What one command did to a key that holds no string. */
export interface Edit {
  readonly kind: 'edit';
  readonly key: Key;
  readonly type: string;
  readonly steps: readonly Step[];
  /** Whether it did more than these steps. */
  readonly hasMore: boolean;
  readonly revision: number;
  readonly partition: number;
}

export type Step = Schemas['WatchEdit']['done'][number];

/** All keys of a partition were deleted at once. */
export type Flush = Schemas['WatchFlush'] & { readonly kind: 'flush' };

/** The cluster can't tell some changes any more. */
export type Gap = Schemas['WatchGap'] & { readonly kind: 'gap' };

export type Told = Change | Edit | Flush | Gap;

export interface Portion {
  readonly told: readonly Told[];
  /** Where to go on after this; null: where it was. */
  readonly id: string | null;
  /** About how many bytes were sent for it. */
  readonly size: number;
}

export interface Watching {
  readonly prefix: Key;
  /** The last id; null: from now on. */
  readonly from: string | null;
  readonly signal: AbortSignal;
  take(portion: Portion): void;
  /** The connection was lost, and there is another try after a pause. */
  lost(failure: unknown, pauseMs: number): void;
}

const SHOWN = 200;

/** Watches until the signal. Throws what another try would not mend. */
export async function watch({ prefix, from, signal, take, lost }: Watching): Promise<void> {
  let pause = FIRST_PAUSE_MS;
  for (;;) {
    let failure: unknown = null;
    try {
      for await (const { events, size } of openEvents('v1/watch', { ...keyParameters({ prefix }), from, edits: true }, signal)) {
        const id = events.findLast((event) => event.id !== null)?.id ?? null;
        from = id ?? from;
        pause = FIRST_PAUSE_MS;
        take({ told: events.flatMap(read), id, size });
      }
    } catch (thrown) {
      if (isFinal(thrown)) throw thrown;
      failure = thrown;
    }

    if (signal.aborted) return;
    lost(failure, pause);
    await rest(pause, signal);
    pause = Math.min(pause * 2, LONGEST_PAUSE_MS);
  }
}

function read({ name, data }: ServerEvent): readonly Told[] {
  if (name === 'progress') return [];
  if (name === 'flush') return [{ ...JSON.parse(data) as Schemas['WatchFlush'], kind: name }];
  if (name === 'gap') return [{ ...JSON.parse(data) as Schemas['WatchGap'], kind: name }];
  const body = JSON.parse(data) as Schemas['WatchChange'] | Schemas['WatchEdit'];
  const place = { key: readKey(body.key, body.key_encoding), revision: body.revision, partition: body.partition };
  if ('done' in body) return [{ ...place, kind: 'edit', type: body.type, steps: body.done, hasMore: body.more ?? false }];
  return [{ ...place, kind: body.evicted ? 'evict' : name as Change['kind'], value: beginningOf(body) }];
}

function beginningOf({ value, encoding }: Schemas['WatchChange']): ValueBeginning | null {
  if (value === null) return null;
  if (encoding === 'base64') return { text: hex(value), length: Math.floor(value.replace(/=+$/, '').length * 3 / 4), isText: false };
  return { text: value.length > SHOWN ? copyOf(value.slice(0, SHOWN)) : value, length: value.length, isText: true };
}

/** A part of a string may keep all of it in memory. */
const copyOf = (part: string): string => new TextDecoder().decode(new TextEncoder().encode(part));

const hex = (base64: string): string =>
  [...atob(base64.slice(0, 4 * Math.floor(SHOWN / 12)))].map((byte) => byte.charCodeAt(0).toString(16).padStart(2, '0')).join(' ');
