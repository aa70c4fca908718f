/** How far something was when this page first saw it. */
interface Sight {
  readonly at: number;
  readonly part: number;
}

/** Shorter than that it says nothing of the pace. */
const LEAST_SEEN_MS = 3000;

const seen = new Map<string, Sight>();

/** How long it takes yet, in ms, by its pace since this page saw it; null while that isn't known. `part` is what is done of it, 0 to 1. */
export function timeLeft(key: string, part: number, now = Date.now()): number | null {
  const first = seen.get(key);
  if (!first || part < first.part) {
    seen.set(key, { at: now, part });
    return null;
  }

  const done = part - first.part;
  return done > 0 && part < 1 && now - first.at >= LEAST_SEEN_MS ? (1 - part) / done * (now - first.at) : null;
}

/** Forgets all but these. */
export function keepPaces(keys: ReadonlySet<string>): void {
  for (const key of seen.keys()) if (!keys.has(key)) seen.delete(key);
}
