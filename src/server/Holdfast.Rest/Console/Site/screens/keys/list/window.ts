/** Browsers can't make anything taller than some 16 million pixels. In a longer list a pixel of the scroll bar stands for more than one. */
const TALLEST_PX = 12_000_000;
/** Rows beyond the edges, so that there is a next one to go to by keyboard. */
const MARGIN_ROWS = 12;

/** The part of a long list that is drawn. */
export interface Window {
  readonly first: number;
  readonly last: number;
  /** Where the first row stands from the top of all, and how much room there is from there on. */
  readonly above: number;
  readonly room: number;
  readonly pace: number;
}

export interface Sight {
  readonly rows: number;
  readonly rowHeight: number;
  readonly viewHeight: number;
  /** Where the scroll bar is, and how far down the whole list that is. */
  readonly scrollTop: number;
  readonly top: number;
}

export function windowOf({ rows, rowHeight, viewHeight, scrollTop, top }: Sight): Window {
  const whole = rows * rowHeight;
  const tall = Math.min(whole, TALLEST_PX);
  const pace = whole > tall ? (whole - viewHeight) / (tall - viewHeight) : 1;
  const first = Math.max(0, Math.min(rows, Math.floor(top / rowHeight)) - MARGIN_ROWS);
  const last = Math.min(rows, Math.ceil((top + viewHeight) / rowHeight) + MARGIN_ROWS);
  const above = scrollTop - (top - first * rowHeight);
  return { first, last, above, room: tall - above, pace };
}
