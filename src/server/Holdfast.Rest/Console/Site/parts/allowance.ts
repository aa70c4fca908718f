/** How much a page may have the cluster send: a lot at once, and less for long. */
const MOST_BYTES = 16 * 1024 * 1024;
const BYTES_A_SECOND = 2 * 1024 * 1024;
const ENOUGH_BYTES = 4 * 1024 * 1024;

export interface Allowance {
  /** Takes so many bytes, and says whether none are left. */
  isUsedUp(bytes: number): boolean;
  /** How long it takes until there are enough again. */
  restMs(): number;
}

export function allowance(): Allowance {
  let left = MOST_BYTES;
  let last = performance.now();
  const fill = (): void => {
    const now = performance.now();
    left = Math.min(MOST_BYTES, left + (now - last) / 1000 * BYTES_A_SECOND);
    last = now;
  };
  return {
    isUsedUp: (bytes) => {
      fill();
      left -= bytes;
      return left <= 0;
    },
    restMs: () => {
      fill();
      return Math.max(0, ENOUGH_BYTES - left) / BYTES_A_SECOND * 1000;
    },
  };
}
