import type { Stored } from '../../../api/keys.js';
import { formatName, formatOf, type Format } from '../formats/format.js';
import { imageType } from '../formats/images.js';
import { packingOf, unpack, type Packing } from '../formats/packed.js';

/** In which form a value can be read. */
export type View = 'JSON' | 'MessagePack' | 'Image' | 'Text' | 'Hex' | 'Packed';

/** A value as it is shown: unpacked, if it was packed. */
export interface Content {
  /** Tells it from all others on this page, also from the same key's of another moment. */
  readonly id: number;
  readonly stored: Stored;
  readonly format: Format;
  readonly packing: Packing | null;
  readonly bytes: Uint8Array<ArrayBuffer>;
  /** Whether these are all bytes. */
  readonly isWhole: boolean;
  /** The best first. */
  readonly views: readonly View[];
}

/** Small packed values may be large inside. */
const MOST_UNPACKED_BYTES = 1024 * 1024;

let count = 0;

export async function contentOf(stored: Stored): Promise<Content> {
  const { bytes, size } = stored;
  const isWhole = bytes.length === size;
  const packing = packingOf(bytes);
  const format = formatOf(bytes, !isWhole);
  const inside = packing !== null && format === packing ? await unpack(bytes, packing, MOST_UNPACKED_BYTES) : null;
  if (!inside) {
    const plain = format === packing ? 'bytes' : format;
    return { id: ++count, stored, format: plain, packing: null, bytes, isWhole, views: viewsOf(plain, bytes) };
  }

  const inner = formatOf(inside.bytes, !inside.isWhole);
  return { id: ++count, stored, format: inner, packing, bytes: inside.bytes, isWhole: inside.isWhole, views: [...viewsOf(inner, inside.bytes), 'Packed'] };
}

function viewsOf(format: Format, bytes: Uint8Array): readonly View[] {
  switch (format) {
    case 'JSON': return ['JSON', 'Text', 'Hex'];
    case 'MessagePack': return ['MessagePack', 'Hex'];
    case 'image': return imageType(bytes)?.name === 'SVG' ? ['Image', 'Text', 'Hex'] : ['Image', 'Hex'];
    case 'text': case 'integer': case 'empty': return ['Text', 'Hex'];
    default: return ['Hex', 'Text'];
  }
}

export const describe = ({ format, packing, bytes }: Content): string => {
  const name = format === 'image' ? `${imageType(bytes)?.name ?? ''} image` : formatName(format);
  return packing ? `${name} in ${packing}` : name;
};
