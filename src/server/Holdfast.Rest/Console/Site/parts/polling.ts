// Reads a list again and again while its screen is open.
import type { Page } from '../frame/page.js';

const MIN_REST_MS = 3000;
const MAX_REST_MS = 30_000;
/** A long list is read less often, so that an open tab costs the cluster little. */
const REST_OVER_WORK = 20;

export interface Polled {
  readonly isLoaded: boolean;
  /** Why the last read failed; null if it succeeded. */
  readonly failure: unknown;
  /** Reads now, and abandons a read that is in flight. */
  readonly refresh: () => void;
}

export function poll<T>(page: Page, read: (signal: AbortSignal) => Promise<T>, take: (value: T) => void): Polled {
  let current = new AbortController();
  let dueAt = 0;
  const run = async (): Promise<void> => {
    current.abort();
    current = new AbortController();
    const signal = AbortSignal.any([page.end, current.signal]);
    const began = performance.now();
    dueAt = Infinity;
    try {
      const value = await read(signal);
      if (signal.aborted) return;
      take(value);
      [polled.isLoaded, polled.failure] = [true, null];
    } catch (failure) {
      if (signal.aborted) return;
      polled.failure = failure;
    }

    const now = performance.now();
    dueAt = now + Math.min(MAX_REST_MS, Math.max(MIN_REST_MS, polled.failure === null ? (now - began) * REST_OVER_WORK : 0));
    page.redraw();
  };
  const polled = { isLoaded: false, failure: null as unknown, refresh: (): void => void run() };
  page.every(1000, () => { if (performance.now() >= dueAt) polled.refresh(); });
  polled.refresh();
  return polled;
}
