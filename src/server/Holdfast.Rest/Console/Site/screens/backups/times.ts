// How times are written on this screen and typed into it.

const UNITS: Readonly<Record<string, readonly [short: string, ms: number]>> = {
  s: ['s', 1000], m: ['min', 60_000], min: ['min', 60_000], h: ['h', 3_600_000], d: ['d', 86_400_000],
};
const DURATION = /^(\d+)\s*(s|m|min|h|d)$/;

/** `10s` as the API has it becomes 10 s. */
export const readable = (text: string): string => text.replace(/^(\d+)([a-z]+)$/, (all, count: string, unit: string) => (UNITS[unit] ? `${count}\u00a0${UNITS[unit][0]}` : all));

/** The milliseconds of a typed duration; NaN when it is none. */
export function durationMs(text: string): number {
  const [, count = '', unit = ''] = DURATION.exec(text.trim()) ?? [];
  return Number(count) * (UNITS[unit]?.[1] ?? NaN);
}

/** What was typed, as the API wants it; null when it is no time, or too short. */
export const typedTime = (text: string, leastMs: number): string | null =>
  (durationMs(text) >= leastMs ? text.trim().replace(DURATION, (_, count: string, unit: string) => Number(count) + unit.charAt(0)) : null);

/** A moment as a field for the date and time has it: by this browser's clock, in whole seconds. */
export function toField(time: Date): string {
  const local = new Date(time.getTime() - time.getTimezoneOffset() * 60_000);
  return local.toISOString().slice(0, 19);
}

/** The moment that such a field names, held within a range that has parts of seconds; null when it is outside. */
export function fromField(text: string, from: Date, until: Date): Date | null {
  const time = new Date(text).getTime();
  const isWithin = time > from.getTime() - 1000 && time < until.getTime() + 1000;
  return isWithin ? new Date(Math.min(Math.max(time, from.getTime()), until.getTime())) : null;
}
