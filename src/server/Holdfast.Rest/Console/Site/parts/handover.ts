// Joins two streams that overlap in time. Their events have no IDs, so those that both delivered are recognized by their data.

/** How long the old stream stays open after the new one is ready, and how far the new one may lag behind it. */
export const OVERLAP_MS = 500;

export class Handover {
  private readonly shown = new Map<string, number>();
  /** When the old stream first delivered each event. */
  private readonly shownAt = new Map<string, number>();
  private readonly held: string[] = [];
  private endedAt: number | null = null;
  private isUnsure = false;

  /** `unsure` is called once if an event is taken for a duplicate, but may have been sent a second time. */
  constructor(private readonly unsure: () => void, private readonly now = (): number => performance.now()) {}

  fromOld(data: readonly string[]): void {
    for (const one of data) {
      this.shown.set(one, (this.shown.get(one) ?? 0) + 1);
      if (!this.shownAt.has(one)) this.shownAt.set(one, this.now());
    }
  }

  /** Returns the events to show now. They are held back while the old stream is open, because it may still have earlier ones. */
  fromNew(data: readonly string[]): readonly string[] {
    const now = this.now();
    if (now - (this.endedAt ?? now) > OVERLAP_MS) this.shown.clear();
    // Both streams deliver an event at about the same time. A much later one may be another event with the same data.
    const isAmbiguous = (one: string): boolean => (this.shown.get(one) ?? 0) > 0 && now - (this.shownAt.get(one) ?? now) > OVERLAP_MS / 2;
    if (!this.isUnsure && data.some(isAmbiguous)) {
      this.isUnsure = true;
      this.unsure();
    }

    if (this.endedAt !== null) return this.withoutShown(data);
    for (const one of data) this.held.push(one);
    return [];
  }

  /** The old stream is closed. Returns the events that only the new one has delivered. */
  end(): readonly string[] {
    this.endedAt = this.now();
    return this.withoutShown(this.held.splice(0));
  }

  private withoutShown(data: readonly string[]): readonly string[] {
    return this.shown.size === 0 ? data : data.filter((one) => {
      const count = this.shown.get(one) ?? 0;
      if (count > 0) this.shown.set(one, count - 1);
      return count === 0;
    });
  }
}
