// JSON is shown as it was written: numbers of any length keep their digits, names that come twice stay, only the white space changes.
import { Layout, type Piece } from './pieces.js';

export interface JsonText {
  readonly pieces: readonly Piece[];
  /** The same without white space between its tokens. */
  readonly compact: string;
}

const SPACE = /[ \t\n\r]*/y;
const SCALAR = /-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?|true|false|null/y;
const ESCAPE = /\\(?:["\\/bfnrt]|u[0-9a-fA-F]{4})/y;
/** Nothing sensible is nested as deeply, and its white space would take more room than all else. */
const MOST_DEPTH = 100;

type Wanted = 'value' | 'value or ]' | 'name' | 'name or }' | ':' | ', or end';

/** Reads JSON (RFC 8259); null when it is none. `isCut`: only the beginning is there, so it may end anywhere. */
export const readJson = (text: string, isCut = false): JsonText | null => new Reader(text, isCut).read();

class Reader {
  private readonly layout = new Layout();
  private readonly tokens: string[] = [];
  private readonly open: ('{' | '[')[] = [];
  private at = 0;
  private wanted: Wanted = 'value';

  constructor(private readonly text: string, private readonly isCut: boolean) { }

  read(): JsonText | null {
    for (;;) {
      this.at += this.match(SPACE).length;
      if (this.at >= this.text.length) {
        const isWhole = this.open.length === 0 && this.wanted === ', or end';
        return isWhole || (this.isCut && this.tokens.length > 0) ? { pieces: this.layout.pieces, compact: this.tokens.join('') } : null;
      }

      const token = this.token();
      if (token === null) return null;
      this.tokens.push(token);
      this.at += token.length;
    }
  }

  private token(): string | null {
    const sign = this.text.charAt(this.at);
    switch (sign) {
      case '{': case '[': return this.begin(sign);
      case '}': case ']': return this.end(sign);
      case ':': return this.wanted === ':' ? this.colon() : null;
      case ',': return this.wanted === ', or end' && this.open.length > 0 ? this.comma() : null;
      case '"': return this.quoted();
      default: return this.scalar();
    }
  }

  private begin(sign: '{' | '['): string | null {
    if (!this.wantsValue || this.open.length >= MOST_DEPTH) return null;
    const closing = sign === '{' ? '}' : ']';
    SPACE.lastIndex = this.at + 1;
    const inside = this.at + 1 + (SPACE.exec(this.text)?.[0].length ?? 0);
    this.layout.open(sign, this.text.charAt(inside) === closing);
    this.open.push(sign);
    this.wanted = sign === '{' ? 'name or }' : 'value or ]';
    return sign;
  }

  private end(sign: '}' | ']'): string | null {
    const isEmpty = this.wanted === (sign === '}' ? 'name or }' : 'value or ]');
    if (this.open.at(-1) !== (sign === '}' ? '{' : '[') || !(isEmpty || this.wanted === ', or end')) return null;
    this.open.pop();
    this.layout.close(sign, isEmpty);
    this.wanted = ', or end';
    return sign;
  }

  private colon(): string {
    this.layout.add('mark', ': ');
    this.wanted = 'value';
    return ':';
  }

  private comma(): string {
    this.layout.next();
    this.wanted = this.open.at(-1) === '{' ? 'name' : 'value';
    return ',';
  }

  private quoted(): string | null {
    const isName = this.wanted === 'name' || this.wanted === 'name or }';
    if (!isName && !this.wantsValue) return null;
    const end = this.endOfQuoted();
    if (end === null) return null;
    const token = this.text.slice(this.at, end);
    this.layout.add(isName ? 'ink' : 'text', token);
    this.wanted = isName ? ':' : ', or end';
    return token;
  }

  private endOfQuoted(): number | null {
    for (let at = this.at + 1; at < this.text.length; at++) {
      const code = this.text.charCodeAt(at);
      if (code === 0x22) return at + 1;
      if (code < 0x20) return null;
      if (code !== 0x5c) continue;
      ESCAPE.lastIndex = at;
      const length = ESCAPE.exec(this.text)?.[0].length ?? 0;
      if (length === 0) return this.isCut && this.text.length - at < 6 ? this.text.length : null;
      at += length - 1;
    }

    return this.isCut ? this.text.length : null;
  }

  private scalar(): string | null {
    if (!this.wantsValue) return null;
    const token = this.match(SCALAR);
    const rest = this.text.slice(this.at);
    if (this.isCut && /^[-+.\w]{0,400}$/.test(rest)) return this.word(rest);
    return token === '' || /[-+.\w]/.test(this.text.charAt(this.at + token.length)) ? null : this.word(token);
  }

  private word(token: string): string {
    this.layout.add(/^[tfn]/.test(token) ? 'word' : 'ink', token);
    this.wanted = ', or end';
    return token;
  }

  private get wantsValue(): boolean {
    return this.wanted === 'value' || this.wanted === 'value or ]';
  }

  private match(pattern: RegExp): string {
    pattern.lastIndex = this.at;
    return pattern.exec(this.text)?.[0] ?? '';
  }
}
