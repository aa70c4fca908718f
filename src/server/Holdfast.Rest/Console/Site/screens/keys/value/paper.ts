// Long texts: all of one is on the page, so it can be searched and copied, but the browser lays out only what is seen.
import type { Piece, PieceKind } from '../formats/pieces.js';
import { h, type Child } from '../../../view/elements.js';

const LINES_A_BLOCK = 100;
/** Colours take an element a word. */
const MOST_COLOURED = 60_000;

const COLOURS: Readonly<Record<PieceKind, string | null>> = { mark: 'p', ink: null, text: 's', word: 'l' };

/** Text whose pieces begin new lines only at their start. */
export function paper(pieces: readonly Piece[]): Child {
  if (pieces.length > MOST_COLOURED) return plainPaper(pieces.map(([, text]) => text).join(''));
  const blocks: Piece[][] = [[]];
  let lines = 0;
  for (const piece of pieces) {
    const [kind, text] = piece;
    if (text.startsWith('\n') && ++lines % LINES_A_BLOCK === 0) blocks.push([[kind, text.slice(1)]]);
    else append(blocks.at(-1)!, piece);
  }

  return blocks.map((block) => sheet(block.map(([kind, text]) => (COLOURS[kind] === null ? text : h(`span.${COLOURS[kind]}`, text)))));
}

/** Neighbours of one colour need one element. */
function append(block: Piece[], [kind, text]: Piece): void {
  const last = block.at(-1);
  if (last?.[0] === kind) block[block.length - 1] = [kind, last[1] + text];
  else block.push([kind, text]);
}

export function plainPaper(text: string): Child {
  const lines = text.split('\n');
  return Array.from({ length: Math.ceil(lines.length / LINES_A_BLOCK) }, (_, at) => sheet(lines.slice(at * LINES_A_BLOCK, (at + 1) * LINES_A_BLOCK).join('\n')));
}

const sheet = (content: Child): HTMLElement => h('div.sheet', content);
