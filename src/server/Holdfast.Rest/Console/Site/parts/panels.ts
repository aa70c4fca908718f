import { h, type Child, type Props } from '../view/elements.js';
import { icon, type IconName } from '../view/icons.js';
import { percent, rich } from '../view/text.js';

/** How much something needs an eye. */
export type Level = '' | 'ok' | 'warn' | 'bad' | 'wait';

export const badge = (text: Child, level = '', mark?: IconName): HTMLElement => h('span.badge', { class: level }, mark && icon(mark), text);
export const state = (level: Level, text: Child): HTMLElement => h('span.state', { class: level }, icon(level || 'ok'), text);
export const bar = (part: number, level = ''): HTMLElement => h('span.bar', { class: level, style: { '--v': `${part * 100}%` } }, h('i'));
export const gauge = (part: number, level = ''): HTMLElement => h('span.gauge', bar(part, level), h('span.num', percent(part)));
export const unknown = (): HTMLElement => h('span.dim', 'unknown');

export const head = (title: string, text?: Child, ...acts: readonly Child[]): HTMLElement =>
  h('div.head', h('div', h('h1', { tabindex: -1 }, title), text && h('p', text)), acts.some(Boolean) && h('div.row', acts));

export const panel = (title: string, { text, tools }: { text?: Child; tools?: Child }, ...body: readonly Child[]): HTMLElement =>
  h('section.panel', h('header', h('h2', title), text && h('p', text), tools && h('span.row.push', tools)), body);

/** A column's name; `r` is for numbers, `roomy` needs a wide screen, `desk` at least a tablet, and `said` is for those who hear the page alone. Its cells have the same classes. */
export type Column = string | readonly [name: string, kind: string];

/** The column of buttons and menus. */
export const ACTIONS: Column = ['Actions', 'r said'];

export const table = (columns: readonly Column[], rows: readonly Child[], more: Props = {}): HTMLElement =>
  h('div.scroll', h('table', more, h('thead', h('tr', columns.map((column) => {
    const [name, kind] = typeof column === 'string' ? [column, ''] : column;
    return h('th', { scope: 'col', class: kind }, kind.includes('said') ? h('span.hush', name) : name);
  }))), h('tbody', rows)));

/** What stands where there is nothing to show: why, and what can be done now. */
export const blank = (mark: IconName, title: string, text?: string | null, ...acts: readonly Child[]): HTMLElement =>
  h('div.blank', { class: mark === 'bad' && 'bad' }, icon(mark), h('h2', title), text && h('p', rich(text)), acts.length > 0 && h('div.row', acts));

const WIDTHS = [62, 44, 71, 55, 38, 66];

/** Stands for what is being loaded. It shows after a moment, so that quick answers don't flicker. */
export const bones = (rows = 6): HTMLElement => h('div.bones', { role: 'status', 'aria-label': 'Loading' },
  Array.from({ length: rows }, (_, at) => h('div', h('span.bone', { style: { '--v': `${WIDTHS[at % WIDTHS.length]}%` } }))));
