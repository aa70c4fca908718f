// Sends commands over HTTP and reads their RESP2 replies. Unlike JSON, RESP keeps the type of each value, and can be read in parts.
import { ask } from '../../api/http.js';
import { textOf, type Key } from '../../api/key.js';

export type Value = string | null | Value[];

/** A scalar, a string, or the header of an array. `start` and `end` enclose its content. */
export interface Token {
  readonly type: string;
  /** The bytes of a string or the elements of an array; -1 for nil. */
  readonly length: number;
  readonly start: number;
  readonly end: number;
}

const TIMEOUT_MS = 60_000;
const CARRIAGE_RETURN = 13;

export class Reader {
  at = 0;

  constructor(readonly bytes: Uint8Array<ArrayBuffer>) {}

  next(): Token {
    const line = this.at + 1;
    const lineEnd = this.bytes.indexOf(CARRIAGE_RETURN, line);
    if (lineEnd < 0) throw new Error('The reply is incomplete.');
    const type = String.fromCharCode(this.bytes[this.at] ?? 0);
    this.at = lineEnd + 2;
    if (type !== '$' && type !== '*') return { type, length: 0, start: line, end: lineEnd };
    let length = 0;
    for (let at = line; at < lineEnd; at++) length = length * 10 + (this.bytes[at] ?? 0) - 48;
    if (this.bytes[line] === 45) length = -1;
    const start = this.at;
    if (type === '*' || length < 0) return { type, length, start, end: start };
    this.at += length + 2;
    return { type, length, start, end: start + length };
  }

  text(start: number, end: number): Key {
    let text = '';
    for (let at = start; at < end; at += 8192) text += String.fromCharCode(...this.bytes.subarray(at, Math.min(end, at + 8192)));
    return text as Key;
  }

  /** Reads a whole value. For small replies only. */
  value(): Value {
    const { type, length, start, end } = this.next();
    if (length < 0) return null;
    return type === '*' ? Array.from({ length }, () => this.value()) : this.text(start, end);
  }

  /** Returns the bytes of the next value. */
  take(): Uint8Array<ArrayBuffer> {
    const start = this.at;
    for (let left = 1; left > 0; left--) {
      const { type, length } = this.next();
      if (type === '*' && length > 0) left += length;
    }

    return this.bytes.subarray(start, this.at);
  }
}

export const isError = (reply: Uint8Array): boolean => reply[0] === 45;

export async function send(
  route: 'pipeline' | 'multi-exec', commands: readonly (readonly Key[])[], { database = 0, isRead = false } = {},
): Promise<Reader> {
  const response = await ask(`v1/command/${route}`, {
    method: 'POST',
    query: { database },
    isRead,
    headers: { 'Content-Type': 'application/json', Accept: 'application/x-resp' },
    body: JSON.stringify(commands.map((words) => words.map((word) => textOf(word) ?? { base64: btoa(word) }))),
    patienceMs: TIMEOUT_MS,
  });
  if (response.headers.get('Content-Type') !== 'application/x-resp') {
    throw new Error('The node ran the command, but its version is too old to return the reply to this screen.');
  }

  return new Reader(new Uint8Array(await response.arrayBuffer()));
}
