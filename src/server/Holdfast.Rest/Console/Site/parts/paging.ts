import { button } from './buttons.js';
import { type Child, h } from '../view/elements.js';
import { num, plural } from '../view/text.js';

export interface Paging {
  /** How many items come before the page, are on it, and are there in all. */
  readonly before: number;
  readonly shown: number;
  readonly total: number;
  turn(isForward: boolean): void;
}

export function pager(noun: string, { before, shown, total, turn }: Paging): Child {
  const all = plural(total, noun);
  return h('div.foot',
    h('span.num', { role: 'status' }, shown === total || shown === 0 ? all : `${num(before + 1)}–${num(before + shown)} of ${all}`),
    shown < total && h('span.row.push',
      button('Previous', { kind: 'small', disabled: before === 0, onclick: () => turn(false) }),
      button('Next', { kind: 'small', disabled: before + shown >= total, onclick: () => turn(true) })));
}
