// What a resize has left to do, and what the cluster suggests about its partitions.
import type { ResizeBody } from '../api/cluster.js';
import { link, type Page } from '../frame/page.js';
import { may } from '../frame/rights.js';
import { h, type Child } from '../view/elements.js';
import { bytes, num, plural, sentence } from '../view/text.js';
import { go } from './buttons.js';
import { bar, panel } from './panels.js';

export const resizeTitle = ({ from, to }: ResizeBody): string => `from ${num(from)} to ${plural(to, 'partition')}`;

export function resizeProgress(resize: ResizeBody): HTMLElement {
  const { slots_moved: moved, slots_left: left } = resize;
  return h('div.in.operation', { key: 'resize' }, h('div.why',
    h('span', h('b', `Resizing ${resizeTitle(resize)}`),
      `: ${num(moved)} of ${plural(moved + left, 'slot')} moved, about ${bytes(resize.bytes_left)} remaining`),
    bar(moved / (moved + left), 'live'),
    resize.waiting_for && h('small', `Waiting for ${resize.waiting_for}.`)));
}

/** Null if there is nothing to say. None of this affects the cluster's health. */
export function hintsPanel({ cluster: { about: { hints, resize } }, session }: Page): Child {
  const heavy = resize?.heavy_slots ?? [];
  if (hints.length === 0 && heavy.length === 0) return null;
  const largest = Math.max(...heavy.map((slot) => slot.bytes));
  const tools = may(session, 'admin') && go('Change the partitions…', link('nodes', { plan: 'partitions' }), { kind: 'small' });
  return panel('Partitions', { tools }, h('div.in.stack',
    hints.map((hint) => h('p', h('b', sentence(hint.what)), ` ${sentence(hint.do)}`)),
    heavy.length > 0 && h('p', h('b', `${plural(heavy.length, 'slot was', 'slots were')} too large to move. `),
      `The largest has ${bytes(largest)}. To move such slots, and accept a pause for their keys, resize again with a higher limit.`)));
}
