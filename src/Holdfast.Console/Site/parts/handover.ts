// Joins two streams that overlap in time. Their events have no IDs, so those that both delivered are recognized by their data.

/** How long the old stream stays open after the new one is ready, and how far the new one may lag behind it. */
export const OVERLAP_MS = 500;

export class Handover {
  private readonly shown = new Map<string, number>();
  private readonly held: string[] = [];
  private endedAt: number | null = null;

  fromOld(data: readonly string[]): void {
    for (const one of data) this.shown.set(one, (this.shown.get(one) ?? 0) + 1);
  }

  /** Returns the events to show now. They are held back while the old stream is open, because it may still have earlier ones. */
  fromNew(data: readonly string[]): readonly string[] {
    if (this.endedAt === null) {
      for (const one of data) this.held.push(one);
      return [];
    }

    if (performance.now() - this.endedAt > OVERLAP_MS) this.shown.clear();
    return this.shown.size === 0 ? data : data.filter((one) => {
      const count = this.shown.get(one) ?? 0;
      if (count > 0) this.shown.set(one, count - 1);
      return count === 0;
    });
  }

  /** The old stream is closed. Returns the events that only the new one has delivered. */
  end(): readonly string[] {
    this.endedAt = performance.now();
    return this.fromNew(this.held.splice(0));
  }
}
