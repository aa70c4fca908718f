// The events that are shown: the newest ones follow by themselves, older ones when they are asked for.
import { readEvents, type ClusterEvent, type EventKind, type EventsPage } from '../../api/events.js';

const PAGE = 100;
/** The most that a node gives at once. */
const WHOLE = 1000;

export class History {
  events: readonly ClusterEvent[] = [];
  /** What older ones begin before; null when there are none, undefined while that isn't known. */
  next: string | null | undefined;
  failure: unknown = null;
  isReadingOlder = false;

  constructor(readonly kind: EventKind | null, private readonly signal: AbortSignal, private readonly changed: () => void) {}

  /** Reads the newest ones. Some that are known say more by now, and a node that was cut off may add some between them. */
  async refresh(): Promise<void> {
    await this.read(null, (page) => {
      const oldest = page.events.at(-1);
      const older = this.events.filter((event) => oldest && BigInt(event.id) < BigInt(oldest.id));
      // After a long pause there may be more than a page between: then the list begins anew.
      const isConnected = older.length < this.events.length;
      this.events = isConnected ? [...page.events, ...older] : page.events;
      if (!isConnected || older.length === 0) this.next = page.next;
    });
  }

  async readOlder(): Promise<void> {
    if (!this.next || this.isReadingOlder) return;
    this.isReadingOlder = true;
    this.changed();
    await this.read(this.next, (page) => {
      this.events = [...this.events, ...page.events];
      this.next = page.next;
    });
    this.isReadingOlder = false;
    this.changed();
  }

  private async read(before: string | null, take: (page: EventsPage) => void): Promise<void> {
    try {
      take(await readEvents({ kind: this.kind, before, limit: PAGE }, { signal: this.signal }));
      this.failure = null;
    } catch (failure) {
      if (this.signal.aborted) return;
      this.failure = failure;
    }

    this.changed();
  }
}

/** All events of a kind, a JSON object a line. */
export async function allEvents(kind: EventKind | null, signal: AbortSignal): Promise<Blob> {
  const lines: string[] = [];
  for (let before: string | null | undefined; before !== null;) {
    const page: EventsPage = await readEvents({ kind, before: before ?? null, limit: WHOLE }, { signal });
    lines.push(...page.events.map((event) => `${JSON.stringify(event)}\n`));
    before = page.next;
  }

  return new Blob(lines, { type: 'application/x-ndjson' });
}
