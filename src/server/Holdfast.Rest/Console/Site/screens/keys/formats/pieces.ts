/** Text in its colours: marks, names and numbers (ink), texts, and the rest. */
export type PieceKind = 'mark' | 'ink' | 'text' | 'word';
export type Piece = readonly [kind: PieceKind, text: string];

/** Lays out nested values, one a line, as JSON is written. */
export class Layout {
  readonly pieces: Piece[] = [];
  private depth = 0;

  add(kind: PieceKind, text: string): void {
    this.pieces.push([kind, text]);
  }

  open(mark: string, isEmpty: boolean): void {
    this.add('mark', mark);
    this.depth++;
    if (!isEmpty) this.line();
  }

  close(mark: string, isEmpty: boolean): void {
    this.depth--;
    if (!isEmpty) this.line();
    this.add('mark', mark);
  }

  next(): void {
    this.add('mark', ',');
    this.line();
  }

  private line(): void {
    this.add('mark', `\n${'  '.repeat(this.depth)}`);
  }
}

export const textOfPieces = (pieces: readonly Piece[]): string => pieces.map(([, text]) => text).join('');
