// Values that are packed are unpacked by the browser, for reading only.

export type Packing = 'gzip' | 'deflate';

/** What the first bytes promise. `deflate` is what HTTP calls by that name: with zlib's two bytes before it (RFC 1950). */
export function packingOf(bytes: Uint8Array): Packing | null {
  const [first = 0, second = 0] = bytes;
  if (first === 0x1f && second === 0x8b) return 'gzip';
  return (first & 0x8f) === 0x08 && (first << 8 | second) % 31 === 0 && (second & 0x20) === 0 ? 'deflate' : null;
}

export interface Unpacked {
  readonly bytes: Uint8Array<ArrayBuffer>;
  /** Whether that is all: the packed bytes may be cut, or hold more than is wanted. */
  readonly isWhole: boolean;
}

/** Unpacks up to so many bytes; null when they aren't what they promise. */
export async function unpack(bytes: Uint8Array<ArrayBuffer>, packing: Packing, most: number): Promise<Unpacked | null> {
  const reader = new Blob([bytes]).stream().pipeThrough(new DecompressionStream(packing)).getReader();
  const chunks: Uint8Array<ArrayBuffer>[] = [];
  let length = 0;
  let isWhole = false;
  try {
    while (length <= most) {
      const { done, value } = await reader.read();
      isWhole = done;
      if (done) break;
      chunks.push(value);
      length += value.length;
    }

    if (!isWhole) await reader.cancel();
  } catch {
    if (length === 0) return null;
  }

  const all = new Uint8Array(await new Blob(chunks).arrayBuffer());
  return { bytes: all.slice(0, most), isWhole: isWhole && length <= most };
}
