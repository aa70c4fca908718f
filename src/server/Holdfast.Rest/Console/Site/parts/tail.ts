// Keeps the newest lines of a subscription or of MONITOR. Memory, drawing and traffic stay bounded however much arrives.
import { readKey } from '../api/key.js';
import { listen } from '../api/messages.js';
import { rest } from '../api/stream.js';
import type { Page } from '../frame/page.js';
import { allowance } from './allowance.js';
import { Handover, OVERLAP_MS } from './handover.js';
import { spell } from './keynames.js';

export interface Line {
  readonly time: Date;
  /** The client or the channel. */
  readonly source: string;
  readonly text: string;
}

/** A line, or a note on what is missing between the lines. */
export type Entry = { readonly id: number } & (Line | { readonly gap: string });

/** `flooded`: disconnected for a moment, because too much arrives. */
export type TailState = 'stopped' | 'opening' | 'live' | 'lost' | 'flooded';

interface Stream {
  readonly connection: AbortController;
  /** Set while another stream is about to replace it. */
  next: Handover | null;
}

export const MAX_LINES = 500;
const DRAW_MS = 250;
/** Drawing takes at most a tenth of the time. */
const REST_OVER_WORK = 10;

/** The start of a string from an event, with invisible characters escaped. */
export function excerpt(data: string, encoding: string | undefined, maxLength: number): string {
  if (data.length <= maxLength) return spell(readKey(data, encoding));
  // The copy keeps the slice from holding the whole string in memory. Base64 is cut after a whole group.
  return `${spell(readKey([...data.slice(0, maxLength - (maxLength % 4))].join(''), encoding))}…`;
}

export class Tail {
  state: TailState = 'stopped';
  /** Why the stream stopped by itself; null otherwise. */
  failure: unknown = null;
  /** Lines per second, before the filter. */
  rate = 0;
  filter = '';
  /** The number of matching lines that arrived during the pause. */
  waiting = 0;

  /** Newest first. */
  private entries: readonly Entry[] = [];
  private frozen: readonly Entry[] | null = null;
  /** Ends all streams. */
  private running = new AbortController();
  private current: Stream | null = null;
  /** Resolves when the last change of streams is complete. */
  private changed: Promise<unknown> = Promise.resolve();
  private path = '';
  private readonly allowance = allowance();
  private lastId = 0;
  private counted = 0;
  private resuming = 0;
  private drawing = 0;
  private drawMs = DRAW_MS;

  constructor(private readonly page: Page, private readonly parse: (data: string) => Line) {
    let countedAt = performance.now();
    page.end.addEventListener('abort', () => this.stop());
    page.every(1000, () => {
      const [before, now] = [this.rate, performance.now()];
      this.rate = Math.round(this.counted / (now - countedAt) * 1000);
      [this.counted, countedAt] = [0, now];
      if (this.rate !== before) this.drawSoon();
    });
  }

  get isPaused(): boolean {
    return this.frozen !== null;
  }

  get shown(): readonly Entry[] {
    return (this.frozen ?? this.entries).filter((entry) => 'gap' in entry || this.matches(entry));
  }

  /**
   * Replaces the current stream without a gap. Resolves with null once the new one runs or is stopped, or with the failure if it is
   * refused. The current one then continues.
   */
  start(path: string): Promise<unknown> {
    const { signal } = this.running;
    clearTimeout(this.resuming);
    [this.failure, this.path] = [null, path];
    this.enter('opening');
    return new Promise((resolve) => {
      this.changed = this.changed.then(() => (signal.aborted ? resolve(null) : this.replace(path, signal, resolve)));
    });
  }

  stop(failure: unknown = null): void {
    this.disconnect();
    this.failure = failure;
    this.frozen = null;
    this.enter('stopped');
  }

  /** A pause freezes the list. New lines are still collected. */
  togglePause(): void {
    this.frozen = this.frozen === null && this.state !== 'stopped' ? this.entries : null;
    this.waiting = 0;
    this.page.redraw();
  }

  search(text: string): void {
    this.filter = text.toLowerCase();
    this.page.redraw();
  }

  clear(): void {
    this.entries = [];
    this.frozen &&= [];
    this.page.redraw();
  }

  note(gap: string): void {
    this.add([{ gap }]);
  }

  private matches({ source, text }: Line): boolean {
    return this.filter === '' || text.toLowerCase().includes(this.filter) || source.toLowerCase().includes(this.filter);
  }

  private async replace(path: string, running: AbortSignal, started: (failure: unknown) => void): Promise<void> {
    const old = this.current;
    const stream: Stream = { connection: new AbortController(), next: null };
    const signal = AbortSignal.any([running, stream.connection.signal]);
    const handover = old && new Handover(() => this.note('The subscriptions changed. A repeated message may be missing here.'));
    if (old) {
      old.next = handover;
    }
    let isLost = false;
    const failure = await new Promise((resolve) => {
      const ready = (): void => {
        if (isLost) this.note('The connection was lost. Anything sent in the meantime is missing.');
        if (this.path === path) this.enter('live');
        resolve(null);
      };
      const take = (data: readonly string[], size: number): void => {
        const fresh = handover?.fromNew(data) ?? data;
        stream.next?.fromOld(fresh);
        this.take(fresh, stream.next ? 0 : size);
      };
      const lost = (): void => {
        isLost = true;
        this.enter('lost');
        resolve(null);
      };
      listen(path, { signal, ready, take, lost }).then(() => resolve(null), (refusal: unknown) => {
        if (!signal.aborted && (old === null || this.current === stream)) this.stop(refusal);
        resolve(running.aborted && this.failure === null ? null : refusal);
      });
    });
    started(failure);
    if (running.aborted) return;
    if (old && failure !== null) {
      old.next = null;
      return;
    }

    this.current = stream;
    if (!old || !handover) return;
    await rest(OVERLAP_MS, running);
    old.connection.abort();
    if (!running.aborted) this.take(handover.end(), 0);
  }

  private take(data: readonly string[], size: number): void {
    // Lines are filtered as they arrive, so that other traffic doesn't push the matches out.
    const lines = data.map(this.parse).filter((line) => this.matches(line));
    this.counted += data.length;
    this.waiting += lines.length;
    if (lines.length > 0) this.add(lines);
    if (!this.allowance.isUsedUp(size)) return;
    this.disconnect();
    this.note('Too much arrived at once, so this page skipped some of it.');
    this.enter('flooded');
    this.resuming = setTimeout(() => void this.start(this.path), this.allowance.restMs());
  }

  private add(news: readonly (Line | { readonly gap: string })[]): void {
    const entries = news.slice(-MAX_LINES).map((one) => ({ ...one, id: ++this.lastId })).reverse();
    // With a filter that matches little, the same note would fill the list.
    const isRepeat = (entry: Entry, before: Entry | undefined): boolean =>
      'gap' in entry && before !== undefined && 'gap' in before && before.gap === entry.gap;
    this.entries = [...entries, ...this.entries].filter((entry, at, all) => !isRepeat(entry, all[at - 1])).slice(0, MAX_LINES);
    this.drawSoon();
  }

  private disconnect(): void {
    clearTimeout(this.resuming);
    this.running.abort();
    [this.running, this.current] = [new AbortController(), null];
  }

  private enter(state: TailState): void {
    this.state = state;
    if (!this.page.end.aborted) this.page.redraw();
  }

  private drawSoon(): void {
    if (this.drawing) return;
    this.drawing = setTimeout(() => {
      const began = performance.now();
      this.drawing = 0;
      this.page.redraw();
      this.drawMs = Math.max(DRAW_MS, (performance.now() - began) * REST_OVER_WORK);
    }, this.drawMs);
  }
}
