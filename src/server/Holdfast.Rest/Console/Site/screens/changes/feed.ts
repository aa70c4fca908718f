// Keeps the last changes. The watch rests while nobody looks, and goes on without a gap, or says where there is one.
import { NO_KEY, type Key } from '../../api/key.js';
import { Problem } from '../../api/problem.js';
import { watch, type Gap, type Portion, type Told } from '../../api/watch.js';
import { allowance } from '../../parts/allowance.js';

/** Something between the changes that a reader must know of. */
export type Mark =
  | { readonly kind: 'lost'; readonly gaps: Gap[] }
  | { readonly kind: 'unknown' }
  | { readonly kind: 'skipped'; count: number }
  | { readonly kind: 'rested'; readonly from: Date; readonly isPause: boolean }
  | { readonly kind: 'widened'; readonly prefix: Key };

export interface Row {
  readonly id: number;
  readonly seen: Date;
  readonly what: Exclude<Told, Gap> | Mark;
  /** One of few, so that the eye can follow it. */
  readonly isCalm: boolean;
}

export type FeedState =
  /** `opening`: until the cluster has said something, it may not watch yet. */
  | { readonly kind: 'opening' | 'live' | 'paused' | 'hidden' | 'full' }
  | { readonly kind: 'lost'; readonly until: Date }
  | { readonly kind: 'refused'; readonly failure: unknown };

export const MOST_ROWS = 500;
const FEW = 12;
/** Each partition tells its own gap. What comes at about the same time is one thing to a reader. */
const TOGETHER_MS = 5000;
/** A rest that a reader would not notice isn't told. */
const SHORT_REST_MS = 3000;

export class Feed {
  /** The newest first. */
  rows: readonly Row[] = [];
  state: FeedState = { kind: 'opening' };
  /** All changes since the page was opened. */
  count = 0;

  private prefix = NO_KEY;
  private id: string | null = null;
  private connection: AbortController | null = null;
  private rested: Date | null = null;
  private readonly revisions = new Map<number, number>();
  private readonly allowance = allowance();
  private lastRow = 0;
  private waiting = 0;
  private lost: { readonly since: number; readonly gaps: Gap[] } | null = null;
  /** Counts what was skipped: for each partition the difference between the last revision seen and the next. */
  private skipped: { readonly mark: { count: number }; readonly partitions: Set<number> } | null = null;

  constructor(private readonly changed: () => void) {}

  /** Begins, or goes on where it was. */
  start(prefix: Key): void {
    if (this.connection && prefix === this.prefix) return;
    this.stop();
    if (!prefix.startsWith(this.prefix) && this.rows.length > 0) this.add([{ kind: 'widened', prefix: this.prefix }]);
    if (this.rested && Date.now() - this.rested.getTime() > SHORT_REST_MS) this.add([{ kind: 'rested', from: this.rested, isPause: this.state.kind === 'paused' }]);
    this.rested = null;
    this.prefix = prefix;
    this.enter({ kind: 'opening' });
    void this.run(this.connection = new AbortController());
  }

  /** Rests until it is started again. */
  rest(why: 'paused' | 'hidden'): void {
    this.stop();
    this.rested ??= new Date();
    this.enter({ kind: why });
  }

  stop(): void {
    clearTimeout(this.waiting);
    this.connection?.abort();
    this.connection = null;
  }

  private async run(connection: AbortController): Promise<void> {
    const { signal } = connection;
    try {
      await watch({
        prefix: this.prefix,
        from: this.id,
        signal,
        take: (portion) => { if (!signal.aborted) this.take(portion); },
        lost: (_, pauseMs) => { if (!signal.aborted) this.enter({ kind: 'lost', until: new Date(Date.now() + pauseMs) }); },
      });
    } catch (failure) {
      if (signal.aborted) return;
      this.connection = null;
      if (this.id !== null && failure instanceof Problem && failure.status === 400) this.beginAnew({ kind: 'unknown' });
      else this.enter({ kind: 'refused', failure });
    }
  }

  private take({ told, id, size }: Portion): void {
    this.id = id ?? this.id;
    const fresh = told.filter((one) => this.isFresh(one));
    this.count += fresh.length;
    if (fresh.length > 0) this.add(fresh.flatMap((one): readonly Row['what'][] => (one.kind === 'gap' ? this.markOf(one) : [one])));
    if (this.state.kind !== 'live') this.enter({ kind: 'live' });
    if (this.allowance.isUsedUp(size)) this.skip();
  }

  private markOf(gap: Gap): readonly Mark[] {
    if (this.lost && Date.now() - this.lost.since < TOGETHER_MS) {
      this.lost.gaps.push(gap);
      return [];
    }

    this.lost = { since: Date.now(), gaps: [gap] };
    return [{ kind: 'lost', gaps: this.lost.gaps }];
  }

  /** With many partitions some changes come again after a connection was lost. */
  private isFresh(one: Told): boolean {
    const revision = one.kind === 'gap' ? one.to : one.revision;
    const last = this.revisions.get(one.partition);
    if (one.kind !== 'gap' && last !== undefined && revision <= last) return false;
    if (last !== undefined && this.skipped?.partitions.delete(one.partition)) this.skipped.mark.count += Math.max(0, revision - last - 1);
    this.revisions.set(one.partition, revision);
    return true;
  }

  /** More comes than anybody can read. Rather than have the cluster send it all, leaves some out. */
  private skip(): void {
    this.stop();
    this.enter({ kind: 'full' });
    this.waiting = setTimeout(() => this.beginAnew({ kind: 'skipped', count: 0 }), this.allowance.restMs());
  }

  private beginAnew(mark: Mark): void {
    this.id = null;
    this.add([mark]);
    if (mark.kind === 'unknown') this.revisions.clear();
    this.skipped = mark.kind === 'skipped' ? { mark, partitions: new Set(this.revisions.keys()) } : null;
    this.start(this.prefix);
  }

  private add(news: readonly Row['what'][]): void {
    const seen = new Date();
    const isCalm = news.length < FEW;
    const rows = news.slice(-MOST_ROWS).map((what) => ({ id: ++this.lastRow, seen, what, isCalm }));
    this.rows = [...rows.reverse(), ...this.rows].slice(0, MOST_ROWS);
    this.changed();
  }

  private enter(state: FeedState): void {
    this.state = state;
    this.changed();
  }
}
