// Bytes as they are shown and typed in hexadecimal.

const BYTES_A_LINE = 16;

const DIGITS: readonly string[] = Array.from({ length: 256 }, (_, byte) => byte.toString(16).padStart(2, '0'));
const LETTERS: readonly string[] = DIGITS.map((_, byte) => (byte > 31 && byte < 127 ? String.fromCharCode(byte) : '·'));

const spell = (bytes: Uint8Array, words: readonly string[], between: string): string => {
  let text = '';
  for (const byte of bytes) text += `${text && between}${words[byte]!}`;
  return text;
};

const digitsOf = (bytes: Uint8Array): string => spell(bytes, DIGITS, ' ');

export interface HexLine {
  readonly at: string;
  readonly digits: string;
  readonly letters: string;
}

const lines = <T>(bytes: Uint8Array, line: (part: Uint8Array, at: number) => T): T[] =>
  Array.from({ length: Math.ceil(bytes.length / BYTES_A_LINE) }, (_, row) => line(bytes.subarray(row * BYTES_A_LINE, (row + 1) * BYTES_A_LINE), row * BYTES_A_LINE));

/** Where, which bytes, and the letters that they are in ASCII. */
export const hexLines = (bytes: Uint8Array): readonly HexLine[] => lines(bytes, (part, at) => ({
  at: at.toString(16).padStart(8, '0'),
  digits: digitsOf(part).padEnd(BYTES_A_LINE * 3 - 1),
  letters: spell(part, LETTERS, ''),
}));

/** For editing: nothing but the bytes. */
export const writeHex = (bytes: Uint8Array): string => lines(bytes, digitsOf).join('\n');

/** Reads what `writeHex` wrote, however it was changed; a text says what is wrong with it. */
export function readHex(text: string): Uint8Array<ArrayBuffer> | string {
  const bytes: number[] = [];
  for (const [row, line] of text.split('\n').entries()) {
    const wrong = /[^0-9a-fA-F\s]/.exec(line)?.[0];
    if (wrong !== undefined) return `Line ${row + 1} contains “${wrong}”. Use only the hexadecimal digits 0 to 9 and a to f.`;
    for (const word of line.split(/\s+/).filter(Boolean)) {
      if (word.length % 2 !== 0) return `Line ${row + 1} contains “${word}”. Each byte needs two digits.`;
      for (let at = 0; at < word.length; at += 2) bytes.push(parseInt(word.slice(at, at + 2), 16));
    }
  }

  return Uint8Array.from(bytes);
}
