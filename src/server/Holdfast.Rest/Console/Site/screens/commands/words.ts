// Splits and writes command lines with the quoting of redis-cli. A word is a byte string, like a key.
import { keyOf, textOf, type Key } from '../../api/key.js';
import { isPlain, spell } from '../../parts/keynames.js';

export interface Word {
  readonly bytes: Key;
  readonly start: number;
  readonly end: number;
}

export interface Line {
  readonly words: readonly Word[];
  /** Why the line can't be run. The words are still good enough for completion. */
  readonly error: string | null;
}

const ESCAPES: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t', b: '\b', a: '\x07' };
const SPACE = /[ \t-\r]/;

export function split(line: string): Line {
  const words: Word[] = [];
  let error: string | null = null;
  for (let at = 0; at < line.length;) {
    if (SPACE.test(line.charAt(at))) {
      at++;
      continue;
    }

    const start = at;
    while (at < line.length && !/[ \t-\r"']/.test(line.charAt(at))) at++;
    const bare = line.slice(start, at);
    if (bare.includes('\u00a0')) error ??= 'The line has a no-break space. Replace it with a space, or put the word in quotes.';
    let bytes: string = keyOf(bare);
    const mark = line.charAt(at);
    if (mark === '"' || mark === "'") {
      const close = closingQuote(line, at);
      bytes += unquote(keyOf(line.slice(at + 1, close)), mark);
      at = Math.min(close + 1, line.length);
      if (close === line.length) error ??= `The quote ${mark} is not closed.`;
      else if (at < line.length && !SPACE.test(line.charAt(at))) error ??= 'A closing quote must be followed by a space.';
    }

    words.push({ bytes: bytes as Key, start, end: at });
  }

  return { words, error };
}

function closingQuote(line: string, open: number): number {
  const mark = line.charAt(open);
  for (let at = open + 1; at < line.length; at++) {
    if (line.charAt(at) === mark) return at;
    if (line.charAt(at) === '\\' && (mark === '"' || line.charAt(at + 1) === mark)) at++;
  }

  return line.length;
}

const unquote = (inside: string, mark: string): string => (mark === "'"
  ? inside.replaceAll("\\'", "'")
  : inside.replace(/\\(?:x([0-9a-fA-F]{2})|(.))/gs, (_, hex: string | undefined, letter: string) =>
    (hex ? String.fromCharCode(Number.parseInt(hex, 16)) : ESCAPES[letter] ?? letter)));

/** A string in double quotes. Text stays readable; control characters, direction marks and other bytes are escaped. */
export const quoted = (bytes: Key): string =>
  `"${(isPlain(bytes) ? (textOf(bytes) ?? '').replaceAll('\\', '\\\\') : spell(bytes)).replaceAll('"', '\\"')}"`;

/** A word in the form that `split` reads back. */
export const written = (bytes: Key): string => (isPlain(bytes) && /^[^\s"']+$/.test(spell(bytes)) ? spell(bytes) : quoted(bytes));

/** A word in upper case, for comparing it with names and options. */
export const keyword = (word: Key | undefined): string => (word === undefined || word.length > 64 ? '' : word.toUpperCase());
