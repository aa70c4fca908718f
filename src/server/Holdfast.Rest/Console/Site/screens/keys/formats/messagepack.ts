// MessagePack (github.com/msgpack/msgpack/blob/master/spec.md), written like JSON. Bytes and types that JSON lacks stand in round brackets.
import { Layout, type Piece } from './pieces.js';

const MOST_DEPTH = 100;
const SHOWN_BYTES = 32;
const TIMESTAMP = -1;

/** Reads one map or array; null when the bytes are none. Numbers and texts alone could be anything. `isCut`: only the beginning is there. */
export function readMessagePack(bytes: Uint8Array, isCut = false): readonly Piece[] | null {
  if (!isCollection(bytes[0] ?? 0)) return null;
  const reader = new Reader(bytes);
  try {
    reader.value(0);
    return reader.isAtEnd ? reader.layout.pieces : null;
  } catch (failure) {
    return failure instanceof RangeError && isCut && reader.layout.pieces.length > 1 ? reader.layout.pieces : null;
  }
}

const isCollection = (type: number): boolean => (type >= 0x80 && type <= 0x9f) || (type >= 0xdc && type <= 0xdf);

/** Reading past the end is a `RangeError`, as of the browser's own `DataView`. */
class Reader {
  readonly layout = new Layout();
  private readonly view: DataView;
  private readonly utf8 = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });
  private at = 0;

  constructor(private readonly bytes: Uint8Array) {
    this.view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  }

  get isAtEnd(): boolean {
    return this.at === this.bytes.length;
  }

  value(depth: number, isName = false): void {
    const type = this.unsigned(1);
    if (type <= 0x7f) this.number(type);
    else if (type <= 0x8f) this.map(type & 0x0f, depth);
    else if (type <= 0x9f) this.array(type & 0x0f, depth);
    else if (type <= 0xbf) this.text(type & 0x1f, isName);
    else if (type >= 0xe0) this.number(type - 0x100);
    else this.typed(type, depth, isName);
  }

  private typed(type: number, depth: number, isName: boolean): void {
    switch (type) {
      case 0xc0: return this.layout.add('word', 'null');
      case 0xc2: return this.layout.add('word', 'false');
      case 0xc3: return this.layout.add('word', 'true');
      case 0xc4: case 0xc5: case 0xc6: return this.binary(this.unsigned(1 << (type - 0xc4)));
      case 0xc7: case 0xc8: case 0xc9: return this.extension(this.unsigned(1 << (type - 0xc7)));
      case 0xca: return this.number(Math.fround(this.read(4, (at) => this.view.getFloat32(at))));
      case 0xcb: return this.number(this.read(8, (at) => this.view.getFloat64(at)));
      case 0xcc: case 0xcd: case 0xce: return this.number(this.unsigned(1 << (type - 0xcc)));
      case 0xcf: return this.number(this.read(8, (at) => this.view.getBigUint64(at)));
      case 0xd0: return this.number(this.read(1, (at) => this.view.getInt8(at)));
      case 0xd1: return this.number(this.read(2, (at) => this.view.getInt16(at)));
      case 0xd2: return this.number(this.read(4, (at) => this.view.getInt32(at)));
      case 0xd3: return this.number(this.read(8, (at) => this.view.getBigInt64(at)));
      case 0xd4: case 0xd5: case 0xd6: case 0xd7: case 0xd8: return this.extension(1 << (type - 0xd4));
      case 0xd9: case 0xda: case 0xdb: return this.text(this.unsigned(1 << (type - 0xd9)), isName);
      case 0xdc: case 0xdd: return this.array(this.unsigned(type === 0xdc ? 2 : 4), depth);
      case 0xde: case 0xdf: return this.map(this.unsigned(type === 0xde ? 2 : 4), depth);
      default: throw new TypeError('0xc1 is never used');
    }
  }

  private array(count: number, depth: number): void {
    this.list('[', ']', count, depth, () => this.value(depth + 1));
  }

  private map(count: number, depth: number): void {
    this.list('{', '}', count, depth, () => {
      this.value(depth + 1, true);
      this.layout.add('mark', ': ');
      this.value(depth + 1);
    });
  }

  private list(opening: string, closing: string, count: number, depth: number, item: () => void): void {
    if (depth >= MOST_DEPTH) throw new TypeError('Nested too deeply');
    this.layout.open(opening, count === 0);
    for (let at = 0; at < count; at++) {
      if (at > 0) this.layout.next();
      item();
    }

    this.layout.close(closing, count === 0);
  }

  private text(length: number, isName: boolean): void {
    const bytes = this.take(length);
    try {
      this.layout.add(isName ? 'ink' : 'text', JSON.stringify(this.utf8.decode(bytes)));
    } catch {
      this.shown('invalid UTF-8 text', bytes);
    }
  }

  private binary(length: number): void {
    this.shown(length === 1 ? '1 byte' : `${length} bytes`, this.take(length));
  }

  private extension(length: number): void {
    const type = this.read(1, (at) => this.view.getInt8(at));
    const bytes = this.take(length);
    const time = type === TIMESTAMP ? readTimestamp(bytes) : null;
    if (time === null) this.shown(`type ${type}`, bytes);
    else this.layout.add('word', `(${time})`);
  }

  private shown(what: string, bytes: Uint8Array): void {
    const digits = Array.from(bytes.subarray(0, SHOWN_BYTES), (byte) => byte.toString(16).padStart(2, '0')).join(' ');
    this.layout.add('word', `(${what}${digits && `: ${digits}`}${bytes.length > SHOWN_BYTES ? ' …' : ''})`);
  }

  private number(value: number | bigint): void {
    this.layout.add('ink', Object.is(value, -0) ? '-0.0' : String(value));
  }

  private unsigned(length: number): number {
    return this.read(length, (at) => (length === 1 ? this.view.getUint8(at) : length === 2 ? this.view.getUint16(at) : this.view.getUint32(at)));
  }

  private read<T>(length: number, get: (at: number) => T): T {
    const value = get(this.at);
    this.at += length;
    return value;
  }

  private take(length: number): Uint8Array {
    if (length > this.bytes.length - this.at) throw new RangeError('Past the end');
    this.at += length;
    return this.bytes.subarray(this.at - length, this.at);
  }
}

/** Seconds in 4 bytes; nanoseconds and seconds in 8 or 12. */
function readTimestamp(bytes: Uint8Array): string | null {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  if (bytes.length === 4) return timeOf(view.getUint32(0), 0);
  if (bytes.length === 8) return timeOf(Number(view.getBigUint64(0) & 0x3_ffff_ffffn), view.getUint32(0) >>> 2);
  return bytes.length === 12 ? timeOf(Number(view.getBigInt64(4)), view.getUint32(0)) : null;
}

function timeOf(seconds: number, nanoseconds: number): string | null {
  const time = new Date(seconds * 1000);
  if (Number.isNaN(time.getTime()) || nanoseconds > 999_999_999) return null;
  const fraction = nanoseconds === 0 ? '' : `.${String(nanoseconds).padStart(9, '0').replace(/0+$/, '')}`;
  return time.toISOString().replace('.000Z', `${fraction}Z`);
}
