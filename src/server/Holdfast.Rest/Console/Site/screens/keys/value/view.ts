// A value in the form that its reader chose.
import { brief } from '../../../parts/keynames.js';
import { h, type Child } from '../../../view/elements.js';
import { bytes as size } from '../../../view/text.js';
import { hexLines, writeHex } from '../formats/hex.js';
import { imageType } from '../formats/images.js';
import { readJson } from '../formats/json.js';
import { readMessagePack } from '../formats/messagepack.js';
import { textOfPieces, type Piece } from '../formats/pieces.js';
import type { Content, View } from './content.js';
import { paper, plainPaper } from './paper.js';

const lenient = new TextDecoder('utf-8', { ignoreBOM: true });

/** What a view shows, for copying. JSON is copied as it was written. */
export function textOfView({ bytes, stored, isWhole }: Content, view: View): string {
  switch (view) {
    case 'MessagePack': return textOfPieces(readMessagePack(bytes, !isWhole) ?? []);
    case 'Hex': return writeHex(bytes);
    case 'Packed': return writeHex(stored.bytes);
    default: return lenient.decode(bytes);
  }
}

/** Draws a value once, however often the page is drawn: it may be large. */
export function valueView(content: Content, view: View, note: Child): HTMLElement {
  const id = `value-${content.id}-${view}`;
  const isThere = document.getElementById(id) !== null;
  // The key keeps it, and what was drawn in it, where notes come and go above.
  return h('div.value', { key: 'value', role: 'region', 'aria-label': 'Value', tabindex: 0 },
    h('div', { id, key: id, 'data-own': true }, !isThere && draw(content, view)), note && h('p', note));
}

function draw(content: Content, view: View): Child {
  const { bytes, isWhole, stored } = content;
  switch (view) {
    case 'JSON': return pre(readJson(lenient.decode(bytes).replace(/\ufffd$/, isWhole ? '$&' : ''), !isWhole)?.pieces ?? []);
    case 'MessagePack': return pre(readMessagePack(bytes, !isWhole) ?? []);
    case 'Image': return image(content);
    case 'Hex': return hex(bytes);
    case 'Packed': return hex(stored.bytes);
    default: return bytes.length === 0 ? h('p.dim', 'This value is empty.') : h('pre', plainPaper(lenient.decode(bytes)));
  }
}

const pre = (pieces: readonly Piece[]): HTMLElement => h('pre', paper(pieces));

const hex = (bytes: Uint8Array): HTMLElement =>
  h('pre.hex', paper(hexLines(bytes).flatMap(({ at, digits, letters }, row): Piece[] => [['mark', `${row > 0 ? '\n' : ''}${at}`], ['ink', `  ${digits}  `], ['text', letters]])));

/** An image is never markup of this page: the browser draws it apart from it, and runs nothing that is in it. */
function image({ bytes, stored, isWhole }: Content): Child {
  if (!isWhole) return h('p.dim', `This image is ${size(stored.size)}. Load the full value to view it.`);
  const address = URL.createObjectURL(new Blob([bytes], { type: imageType(bytes)?.media ?? '' }));
  const end = (event: Event): void => {
    URL.revokeObjectURL(address);
    if (event.type === 'error') (event.target as Element).replaceWith(h('p.dim', 'The browser can’t draw this image.'));
  };
  return h('img', { src: address, alt: `The image in ${brief(stored.key)}`, onload: end, onerror: end });
}
