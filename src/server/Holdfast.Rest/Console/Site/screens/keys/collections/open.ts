import type { NewElement } from '../../../api/edits.js';
import {
  isIndexed, lookUp, readLength, stepsOf, type Collection, type Element, type Filter, type ReadStep,
} from '../../../api/elements.js';
import { emptyPage, fillPage, FIRST_CURSOR, isFull, PAGE_ELEMENTS, readPage, type ElementPage } from '../../../api/pages.js';

/** A larger page is reloaded only on request. */
const MAX_REFRESHED_BYTES = 256 * 1024;
/** Drawing can take longer than a step of a search, so not every step is drawn. */
const PROGRESS_MS = 200;

/** Where a page starts, and the page that the user came from. */
export interface Position {
  readonly cursor: string;
  readonly previous: Position | null;
}

export const FIRST: Position = { cursor: FIRST_CURSOR, previous: null };

export const atIndex = (index: number): Position => ({ cursor: String(Math.max(0, index)), previous: null });

/** The hash, list, set or sorted set that is open: the page or search that the user wants, and what has been loaded of it. */
export class OpenCollection {
  length = 0;
  /** What is in the search field. It takes effect when it is submitted. */
  typed: { text: string; part: Filter['part'] } = { text: '', part: 'name' };
  filter: Filter | null = null;
  page: ElementPage | null = null;
  /** The position of `page`. */
  position = FIRST;
  loadedAt = new Date();
  failure: unknown = null;
  private wanted = FIRST;
  private loading: AbortController | null = null;

  constructor(readonly of: Collection, private readonly redraw: () => void) { }

  get isSearching(): boolean {
    return this.filter !== null && this.loading !== null;
  }

  /** Whether a search was stopped, or failed, before its page was complete. */
  get isPaused(): boolean {
    return this.filter !== null && this.loading === null && this.page?.next != null && !isFull(this.page);
  }

  /** Whether the page refreshes automatically. */
  get isLive(): boolean {
    return this.filter === null && (this.page?.size ?? 0) <= MAX_REFRESHED_BYTES;
  }

  /** Whether the user can jump to any index. */
  get canJump(): boolean {
    return this.filter === null && isIndexed(this.of.type, null);
  }

  get next(): Position | null {
    const cursor = this.page?.next;
    return cursor == null || this.isSearching || this.isPaused ? null : { cursor, previous: this.position };
  }

  get previous(): Position | null {
    const { cursor, previous } = this.position;
    return previous ?? (this.canJump && cursor !== FIRST_CURSOR ? atIndex(Number(cursor) - PAGE_ELEMENTS) : null);
  }

  get last(): Position {
    return atIndex(this.length - (this.page?.examined ?? PAGE_ELEMENTS));
  }

  async refresh(signal: AbortSignal): Promise<void> {
    this.length = await readLength(this.of, signal);
    if (this.isLive && this.loading === null) await this.load(null);
  }

  goTo(position: Position = this.wanted): void {
    this.wanted = position;
    void this.load(null);
  }

  search(filter: Filter | null): void {
    [this.filter, this.page] = [filter, null];
    this.goTo(FIRST);
  }

  resume(): void {
    void this.load(this.page);
  }

  stop(): void {
    this.loading?.abort();
    this.loading = null;
  }

  /** Shows a write of this user. A field or member in search results is updated in place, because a search can take seconds. */
  replace(old: Element | null, now: NewElement | null): void {
    const { page, filter } = this;
    if (page === null || filter === null || old === null || this.of.type === 'list' || this.isSearching) this.goTo();
    else if (now === null) this.page = { ...page, elements: page.elements.filter(({ name }) => name !== old.name) };
    else void this.reread(old, now);
  }

  private async reread(old: Element, { name }: NewElement): Promise<void> {
    try {
      const now = await lookUp(this.of, name, new AbortController().signal);
      this.page &&= { ...this.page, elements: this.page.elements.flatMap((one) => (one.name === old.name ? now ?? [] : one)) };
    } catch (failure) {
      this.failure = failure;
    }

    this.redraw();
  }

  /** `started`: the page of a search that is to be continued. */
  private async load(started: ElementPage | null): Promise<void> {
    this.stop();
    this.loading = new AbortController();
    const { loading: { signal }, filter, wanted } = this;
    let nextDraw = 0;
    const show = (page: ElementPage, position = wanted): void => {
      signal.throwIfAborted();
      [this.page, this.position, this.wanted, this.loadedAt, this.failure] = [page, position, position, new Date(), null];
      if (performance.now() < nextDraw) return;
      this.redraw();
      nextDraw = performance.now() + PROGRESS_MS;
    };
    try {
      if (filter === null) show(...await this.browse(wanted, signal));
      else for await (const page of this.matches(filter, started ?? emptyPage(wanted.cursor), signal)) show(page);
    } catch (failure) {
      if (signal.aborted) return;
      this.failure = failure;
    }

    this.loading = null;
    this.redraw();
  }

  /** Goes back if the collection has shrunk and the page is now past its end. */
  private async browse(position: Position, signal: AbortSignal): Promise<[ElementPage, Position]> {
    const page = await readPage(stepsOf(this.of, null, signal), position.cursor);
    if (page.elements.length > 0 || page.next !== null || position.cursor === FIRST_CURSOR) return [page, position];
    if (!this.canJump) return await this.browse(position.previous ?? FIRST, signal);
    return await this.browse(atIndex(Math.min(Number(position.cursor), this.length) - PAGE_ELEMENTS), signal);
  }

  /** An exact match needs no scan, so it comes first. */
  private async* matches(filter: Filter, page: ElementPage, signal: AbortSignal): AsyncGenerator<ElementPage> {
    yield page;
    const hasLookup = filter.part === 'name' && this.of.type !== 'list';
    const exact = hasLookup && page.next === FIRST_CURSOR && page.elements.length === 0 ? await lookUp(this.of, filter.text, signal) : null;
    const start = exact ? { ...page, elements: [exact] } : page;
    yield start;
    const scan = stepsOf(this.of, filter, signal);
    const others: ReadStep = async (cursor, count) => {
      const step = await scan(cursor, count);
      return { ...step, elements: step.elements.filter(({ name }) => name !== filter.text) };
    };
    yield* fillPage(hasLookup ? others : scan, start);
  }
}
