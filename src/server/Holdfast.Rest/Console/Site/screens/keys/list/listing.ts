import { listKeys, type Listed } from '../../../api/keys.js';
import type { Key } from '../../../api/key.js';

export const PAGE_ROWS = 500;
/** So far before its end a list gets its next page, so that scrolling doesn't wait for it. */
const AHEAD_ROWS = 1000;
/** Pages farther from what is seen are forgotten, and read again when somebody scrolls back. */
const KEPT_PAGES = 12;

interface Page {
  readonly after: string | null;
  readonly items: readonly Listed[] | null;
  readonly isOld: boolean;
}

/** The keys and folders below a prefix, read page by page as they are seen. All pages but the last have the same length. */
export class Listing {
  failure: unknown = null;
  /** Whether replicas answered the last time, because some partition has no leader. */
  isOld = false;
  private pages: Page[] = [{ after: null, items: null, isOld: false }];
  private isWhole = false;
  private isAsking = false;
  private seen: readonly [first: number, last: number] = [0, 0];
  private readonly end = new AbortController();

  constructor(readonly prefix: Key, private readonly changed: () => void, readonly type: string | null = null) { }

  /** Whether the first page is still to come. */
  get isBeginning(): boolean {
    return this.pages.length === 1 && this.pages[0]!.items === null;
  }

  /** Whether no keys follow those that are known. */
  get hasAll(): boolean {
    return this.isWhole;
  }

  get length(): number {
    return (this.pages.length - 1) * PAGE_ROWS + (this.pages.at(-1)!.items?.length ?? 0);
  }

  /** What stands in a row; undefined while it is being read. */
  at(row: number): Listed | undefined {
    return this.pages[Math.floor(row / PAGE_ROWS)]?.items?.[row % PAGE_ROWS];
  }

  /** Says which rows are seen. */
  show(first: number, last: number): void {
    this.seen = [first, last];
    if (this.failure === null) void this.read();
  }

  /** Reads again what is seen, and all else once it is. */
  refresh(): void {
    this.pages = this.pages.map((page) => ({ ...page, isOld: true }));
    void this.read();
  }

  /** Drops answers that are still to come. */
  close(): void {
    this.end.abort();
  }

  private async read(): Promise<void> {
    if (this.isAsking) return;
    this.isAsking = true;
    do {
      const at = this.wanted();
      if (at === null) break;
      try {
        const { prefix, type } = this;
        const page = await listKeys(prefix, { after: this.pages[at]!.after, limit: PAGE_ROWS, type, signal: this.end.signal });
        this.take(at, page.items, page.next);
        this.failure = null;
        this.isOld = page.isOld;
      } catch (failure) {
        this.failure = failure;
      }

      if (this.end.signal.aborted) return;
      this.changed();
    } while (this.failure === null);

    this.isAsking = false;
  }

  /** The page to read next; null when all is there that is seen or soon will be. */
  private wanted(): number | null {
    const last = this.pages.length - 1;
    const [from, to] = this.seen.map((row) => Math.min(last, Math.floor(row / PAGE_ROWS))) as [number, number];
    for (let at = from; at <= to; at++) if (this.pages[at]!.items === null || this.pages[at]!.isOld) return at;
    return this.pages[last]!.items === null && this.seen[1] + AHEAD_ROWS >= this.length ? last : null;
  }

  private take(at: number, items: readonly Listed[], next: string | null): void {
    const following = this.pages[at + 1];
    this.isWhole = next === null || (this.isWhole && following !== undefined);
    const rest = next === null ? [] : following?.after === next ? this.pages.slice(at + 1)
      // Keys came or went, so the next page begins elsewhere.
      : [{ after: next, items: following?.items ?? null, isOld: true }, ...this.pages.slice(at + 2)];
    this.pages = [...this.pages.slice(0, at), { after: this.pages[at]!.after, items, isOld: false }, ...rest]
      .map((page, index, all) => (Math.abs(index - at) > KEPT_PAGES && index < all.length - 1 ? { ...page, items: null } : page));
  }
}
