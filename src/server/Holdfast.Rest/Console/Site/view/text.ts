// How numbers, sizes and times are written.
import { h, type Child } from './elements.js';

const SPACE = '\u00a0';
const whole = new Intl.NumberFormat('en-US');
const UNITS = ['bytes', 'KiB', 'MiB', 'GiB', 'TiB'] as const;

export const num = (n: number): string => whole.format(n);
export const percent = (part: number): string => `${Math.round(part * 100)}${SPACE}%`;
export const plural = (n: number, one: string, more = `${one}s`): string => `${num(n)} ${n === 1 ? one : more}`;

export function bytes(n: number): string {
  let unit = 0;
  for (; n >= 1024 && unit < UNITS.length - 1; unit++) n /= 1024;
  return `${unit && n < 100 ? n.toFixed(1) : num(Math.round(n))}${SPACE}${n === 1 && !unit ? 'byte' : UNITS[unit]}`;
}

/** A latency: 85 µs, 1.2 ms, 340 ms, 2.5 s. */
export function micros(us: number): string {
  if (us < 1000) return `${Math.round(us)}${SPACE}µs`;
  return us < 1e6 ? `${(us / 1000).toFixed(us < 1e5 ? 1 : 0)}${SPACE}ms` : `${(us / 1e6).toFixed(1)}${SPACE}s`;
}

/** 53 min, 2 h 5 min, 3 d 4 h: two units at most, the way one says it. */
export function span(ms: number): string {
  const s = Math.max(0, Math.round(ms / 1000));
  const two = (big: number, unit: string, small: number, rest: string): string =>
    `${Math.floor(s / big)}${SPACE}${unit}${s % big >= small ? ` ${Math.floor((s % big) / small)}${SPACE}${rest}` : ''}`;
  if (s < 60) return `${s}${SPACE}s`;
  if (s < 3600) return `${Math.floor(s / 60)}${SPACE}min`;
  return s < 86400 ? two(3600, 'h', 60, 'min') : two(86400, 'd', 3600, 'h');
}

/** What is left before a key expires: 0:42, 14:05, 3:20:11. */
export function countdown(ms: number): string {
  const s = Math.max(0, Math.floor(ms / 1000));
  if (s >= 86400) return span(ms);
  const two = (n: number): string => String(n).padStart(2, '0');
  return s >= 3600 ? `${Math.floor(s / 3600)}:${two(Math.floor(s / 60) % 60)}:${two(s % 60)}` : `${Math.floor(s / 60)}:${two(s % 60)}`;
}

/** 02:51:06, or 02:51; with the day when that is another. */
export function clock(time: Date, { seconds = true }: { seconds?: boolean } = {}): string {
  const text = time.toTimeString().slice(0, seconds ? 8 : 5);
  return time.toDateString() === new Date().toDateString() ? text : `${day(time)} ${text}`;
}

export const day = (time: Date): string => time.toLocaleDateString('en-GB', { day: 'numeric', month: 'short' });

/** Long random parts of a key, such as session tokens, are shortened on the page; copying takes all of it. */
export const shorten = (key: string): string => key.replace(/[0-9a-zA-Z_-]{24,}/g, (token) => (/\d/.test(token) ? `${token.slice(0, 4)}…${token.slice(-4)}` : token));

/** What a node says, as a sentence of this page. */
export const sentence = (text: string): string => `${text.charAt(0).toUpperCase()}${text.slice(1)}${/[.!?)]$/.test(text) ? '' : '.'}`;

/** One word for a POSIX shell. */
export const quote = (text: string): string => (/^[\w./:@%+,=-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`);

/** Words between backticks become code. */
export const rich = (text: string): Child => text.split('`').map((part, at) => (at % 2 ? h('code', part) : part));

/** a, b and c. */
export const list = (names: readonly string[]): string => (names.length < 2 ? names.join('') : `${names.slice(0, -1).join(', ')} and ${names.at(-1)}`);
