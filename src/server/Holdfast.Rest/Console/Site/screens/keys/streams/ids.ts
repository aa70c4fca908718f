// The IDs of entries, which begin with the time at which they were added unless their writer chose them.

/** IDs outside of these years are counters. */
const [EARLIEST_MS, LATEST_MS] = [Date.UTC(2001, 0), Date.UTC(2200, 0)];
const MOST_PART = 2n ** 64n - 1n;
const TIME = /^(?:(\d{4})-(\d\d)-(\d\d)[ T])?([01]?\d|2[0-3]):([0-5]\d)(?::([0-5]\d))?$/;

export const ID_OR_TIME = 'Type an ID such as 1700000000000-0, or a time such as 14:05 or 2026-03-01 14:05:30.';

export function timeOf(id: string): Date | null {
  const ms = parseInt(id, 10);
  return ms >= EARLIEST_MS && ms < LATEST_MS ? new Date(ms) : null;
}

/** Reads an ID, its first part, or a time by this browser's clock; null when it is none of these. */
export function typedId(text: string, now = new Date()): string | null {
  const typed = text.trim();
  if (/^\d+(-\d+)?$/.test(typed)) return typed.split('-').every((part) => BigInt(part) <= MOST_PART) ? typed : null;
  const [whole, year = now.getFullYear(), month = now.getMonth() + 1, day = now.getDate(), hour, minute, second = 0] = TIME.exec(typed) ?? [];
  const time = new Date(Number(year), Number(month) - 1, Number(day), Number(hour), Number(minute), Number(second));
  return whole !== undefined && time.getMonth() === Number(month) - 1 && time.getTime() >= 0 && Number(year) >= 1970 ? String(time.getTime()) : null;
}
