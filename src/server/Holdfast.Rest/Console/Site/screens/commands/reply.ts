// Formats a reply as redis-cli does, one page at a time, so that the cost depends on what is shown and not on the reply's size.
import type { Key } from '../../api/key.js';
import { spell } from '../../parts/keynames.js';
import { bytes } from '../../view/text.js';
import { isError, Reader, type Token } from './resp.js';
import { quoted } from './words.js';

const PAGE_LINES = 300;
const PAGE_LETTERS = 32_000;
const MAX_STRING_BYTES = 4096;
const LINE_FEED = 10;

export class Reply {
  readonly pages: string[] = [];
  /** Whether a string on the pages is shortened. */
  isCut = false;
  private readonly reader: Reader;
  private readonly lines: Generator<string>;
  private next: IteratorResult<string>;

  /** A report, such as that of INFO, is text for people, and is shown without quotes. */
  constructor(readonly content: Uint8Array<ArrayBuffer>, isReport = false) {
    this.reader = new Reader(content);
    this.lines = isReport && content[0] === 36 ? this.report() : this.value('', '');
    this.next = this.lines.next();
    this.more();
  }

  get isError(): boolean { return isError(this.content); }

  get hasMore(): boolean { return !this.next.done; }

  /** The number of elements, if the reply is an array. */
  get count(): number | null {
    const { type, length } = new Reader(this.content).next();
    return type === '*' ? length : null;
  }

  more(): void {
    const page: string[] = [];
    for (let letters = 0; !this.next.done && page.length < PAGE_LINES && letters < PAGE_LETTERS; this.next = this.lines.next()) {
      page.push(this.next.value);
      letters += this.next.value.length;
    }

    this.pages.push(page.join('\n'));
  }

  /** The exact bytes of a string, or of an array's elements with a line feed after each. */
  raw(): Blob {
    const reader = new Reader(this.content);
    const output = new Uint8Array(this.content.length);
    let size = 0;
    while (reader.at < this.content.length) {
      const { type, length, start, end } = reader.next();
      if (type === '*' && length > 0) continue;
      output.set(this.content.subarray(start, end), size);
      size += end - start;
      if (this.content[0] === 42) output[size++] = LINE_FEED;
    }

    return new Blob([output.subarray(0, size)]);
  }

  private *value(lead: string, indent: string): Generator<string> {
    const token = this.reader.next();
    if (token.type !== '*' || token.length <= 0) {
      yield lead + this.scalar(token);
      return;
    }

    const width = String(token.length).length;
    for (let at = 1; at <= token.length; at++) {
      yield* this.value(`${at === 1 ? lead : indent}${String(at).padStart(width)}) `, indent + ' '.repeat(width + 2));
    }
  }

  private *report(): Generator<string> {
    const { start, end } = this.reader.next();
    for (let at = start; at < end;) {
      const feed = this.content.indexOf(LINE_FEED, at);
      yield this.shortened(at, Math.min(end, this.content[feed - 1] === 13 ? feed - 1 : feed), spell);
      at = feed + 1;
    }
  }

  private scalar({ type, length, start, end }: Token): string {
    if (length < 0) return '(nil)';
    if (type === '*') return '(empty array)';
    const text = this.shortened(start, end, type === '$' ? quoted : spell);
    return type === ':' ? `(integer) ${text}` : type === '-' ? `(error) ${text}` : text;
  }

  private shortened(start: number, end: number, show: (text: Key) => string): string {
    if (end - start <= MAX_STRING_BYTES) return show(this.reader.text(start, end));
    this.isCut = true;
    let cut = start + MAX_STRING_BYTES;
    // A character of UTF-8 is not split.
    for (let back = 0; back < 3 && ((this.content[cut] ?? 0) & 0xc0) === 0x80; back++) cut--;
    return `${show(this.reader.text(start, cut))}… (${bytes(end - start)} in all)`;
  }
}
