// What a resize has left to do, and what the cluster suggests about its partitions.
import type { ResizeBody } from '../api/cluster.js';
import { link, type Page } from '../frame/page.js';
import { may } from '../frame/rights.js';
import { h, type Child } from '../view/elements.js';
import { bytes, num, plural, sentence } from '../view/text.js';
import { go } from './buttons.js';
import { bar, panel } from './panels.js';

const MAX_LISTED = 10;
const MIB = 2 ** 20;

export const resizeTitle = ({ from, to }: ResizeBody): string => `from ${num(from)} to ${plural(to, 'partition')}`;

export function resizeProgress(resize: ResizeBody): HTMLElement {
  const { slots_moved: moved, slots_left: left } = resize;
  return h('div.in.operation', { key: 'resize' }, h('div.why',
    h('span', h('b', `Resizing ${resizeTitle(resize)}`),
      `: ${num(moved)} of ${plural(moved + left, 'slot')} moved, about ${bytes(resize.bytes_left)} remaining`),
    bar(moved / (moved + left), 'live'),
    resize.waiting_for && h('small', `Waiting for ${resize.waiting_for}.`)));
}

export function listSlots(slots: ResizeBody['heavy_slots']): string {
  const names = slots.slice(0, MAX_LISTED).map((slot) => `slot ${slot.slot} (${bytes(slot.bytes)})`).join(', ');
  return slots.length > MAX_LISTED ? `${names}, and at least ${num(slots.length - MAX_LISTED)} more` : names;
}

/** Names the slots that are too large to move, and the remedy. Null if there are none. */
export function heavySlots({ heavy_slots: slots, max_slot_bytes: limit, max_movable_bytes: movable }: ResizeBody): string | null {
  if (slots.length === 0) return null;
  const largest = slots.find((slot) => slot.bytes <= movable);
  // The slot may grow until the resize reaches it.
  const accept = largest
    ? ` To accept a pause for their keys, set the largest slot to move to ${Math.ceil(Math.min(largest.bytes * 1.25, movable) / MIB)} MiB.`
    : '';
  const tooLarge = slots.some((slot) => slot.bytes > movable)
    ? ` No slot above ${bytes(movable)} can move: make it smaller, or give the nodes more memory, which allows up to 484 MiB.`
    : '';
  return `These slots stay where they are, because they exceed ${bytes(limit)}: ${listSlots(slots)}.${accept}${tooLarge}`;
}

/** Null if there is nothing to say. None of this affects the cluster's health. */
export function hintsPanel({ cluster: { about: { hints, resize } }, session }: Page): Child {
  const heavy = resize && heavySlots(resize);
  if (hints.length === 0 && !heavy) return null;
  const tools = may(session, 'admin') && go('Change the partitions…', link('nodes', { plan: 'partitions' }), { kind: 'small' });
  return panel('Partitions', { tools }, h('div.in.stack',
    hints.map((hint) => h('p', h('b', sentence(hint.what)), ` ${sentence(hint.do)}`)),
    heavy && h('p', heavy)));
}
