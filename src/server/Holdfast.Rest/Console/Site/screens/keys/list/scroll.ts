import { h, type Child } from '../../../view/elements.js';
import { windowOf } from './window.js';

/** Until there is a row to measure. */
const ROW_PX = 32;

/** Draws only those rows of a list that are seen, and a few around them. */
export class Scroll {
  /** Where the scroll bar was last, how far down the whole list that is, and how much of the list a pixel of the bar stands for. */
  private bar = 0;
  private top = 0;
  private pace = 1;

  rows(place: Element | null, count: number, row: (at: number) => Child): Child {
    const rowHeight = place?.querySelector('.key')?.getBoundingClientRect().height || ROW_PX;
    const { first, last, above, room, pace } = windowOf({ rows: count, rowHeight, viewHeight: place?.clientHeight || innerHeight, scrollTop: this.bar, top: this.top });
    this.pace = pace;
    return h('div', { style: { 'margin-top': `${above}px`, height: `${room}px` } }, Array.from({ length: last - first }, (_, at) => row(first + at)));
  }

  /** The reader has scrolled: a little, which moves the rows by as much, or to another part of the list. */
  moved(place: Element): void {
    // A list that is hidden stays where it was.
    if (place.clientHeight === 0) return;
    const by = place.scrollTop - this.bar;
    const isLeap = Math.abs(by) > place.clientHeight || place.scrollTop <= 0;
    this.top = isLeap ? place.scrollTop * this.pace : this.top + by;
    this.bar = place.scrollTop;
  }

  /** Puts the scroll bar where it belongs, once nobody moves it: in a very long list small steps take it too far. */
  settle(place: Element): void {
    if (this.pace === 1) return;
    place.scrollTop = this.top / this.pace;
    this.bar = place.scrollTop;
  }
}
