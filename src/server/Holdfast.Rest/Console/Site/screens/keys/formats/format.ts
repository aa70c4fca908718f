// What a value is, as far as its bytes tell.
import { imageType } from './images.js';
import { readJson } from './json.js';
import { readMessagePack } from './messagepack.js';
import { packingOf } from './packed.js';
import { readText } from './text.js';

export type Format = 'JSON' | 'text' | 'integer' | 'image' | 'MessagePack' | 'gzip' | 'deflate' | 'bytes' | 'empty';

/** Tells a string that holds JSON from a JSON document. */
export const formatName = (format: Format): string => (format === 'JSON' ? 'JSON string' : format);

/** Integers of 64 bits are what counters are. */
const INTEGER = /^-?(?:0|[1-9]\d{0,18})$/;

/** `isCut`: only the beginning of the value is there. */
export function formatOf(bytes: Uint8Array, isCut = false): Format {
  if (bytes.length === 0) return 'empty';
  if (imageType(bytes)) return 'image';
  const text = readText(bytes, isCut);
  if (text !== null) return !isCut && INTEGER.test(text) ? 'integer' : /^\s*[{[]/.test(text) && readJson(text, isCut) ? 'JSON' : 'text';
  return packingOf(bytes) ?? (readMessagePack(bytes, isCut) ? 'MessagePack' : 'bytes');
}
