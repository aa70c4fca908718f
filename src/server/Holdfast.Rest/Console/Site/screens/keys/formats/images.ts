export interface ImageType {
  readonly name: string;
  readonly media: string;
}

/** By the first bytes, each as one letter. */
const TYPES: readonly (readonly [RegExp, string, string])[] = [
  [/^\x89PNG\r\n\x1a\n/, 'PNG', 'image/png'],
  [/^\xff\xd8\xff/, 'JPEG', 'image/jpeg'],
  [/^GIF8[79]a/, 'GIF', 'image/gif'],
  [/^RIFF[^]{4}WEBP/, 'WebP', 'image/webp'],
  [/^(?:\xef\xbb\xbf)?\s*(?:<\?xml[^>]*>\s*)?(?:<!--[^]*?-->\s*)*(?:<!DOCTYPE svg[^>]*>\s*)?<svg[\s>]/, 'SVG', 'image/svg+xml'],
];
const LOOKED_AT = 1024;

export function imageType(bytes: Uint8Array): ImageType | null {
  const beginning = String.fromCharCode(...bytes.subarray(0, LOOKED_AT));
  const row = TYPES.find(([pattern]) => pattern.test(beginning));
  return row ? { name: row[1], media: row[2] } : null;
}
