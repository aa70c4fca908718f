// A page of elements as a table.
import { sizeOf, type CollectionType, type Element } from '../../../api/elements.js';
import { bytesOf, keyOf, type Key } from '../../../api/key.js';
import { square } from '../../../parts/buttons.js';
import { spell } from '../../../parts/keynames.js';
import { ACTIONS, table, type Column } from '../../../parts/panels.js';
import { h, type Child } from '../../../view/elements.js';
import { bytes, num } from '../../../view/text.js';
import { MOST_EDITED_BYTES } from '../editing/shape.js';
import { readText } from '../formats/text.js';
import { remaining } from '../list/rows.js';
import { pick } from '../streams/cells.js';
import { PART_NAMES } from '../types.js';
import { shortScore } from './input.js';

const PREVIEW_BYTES = 200;
const LABEL_LENGTH = 60;

/** `edit` and `remove` are null if the user may not do that. */
export interface RowActions {
  show(element: Element): void;
  readonly edit: ((element: Element) => void) | null;
  readonly remove: ((element: Element) => void) | null;
}

/** The first bytes, with escapes for those that are binary or invisible. */
function beginningOf(all: Key): string {
  const first = all.slice(0, PREVIEW_BYTES) as Key;
  const text = all.length > PREVIEW_BYTES ? readText(bytesOf(first), true) : null;
  return spell(text === null ? first : keyOf(text));
}

const text = (all: Key): Child => (all === '' ? h('i.dim', 'empty') : h('bdi', beginningOf(all), all.length > PREVIEW_BYTES && '…'));
const size = (all: Key): Child => all.length > PREVIEW_BYTES && h('small.num', bytes(all.length));

export const preview = (all: Key): Child => [h('span.mono.clip', text(all)), size(all)];

export function elementTable(type: CollectionType, elements: readonly Element[], { show, edit, remove }: RowActions): HTMLElement {
  const hasIndexes = elements[0]?.index !== undefined;
  const hasExpiries = elements.some(({ expiry }) => expiry);
  const hasActions = edit !== null || remove !== null;
  const columns: readonly (Column | false)[] = [
    hasIndexes && [type === 'list' ? 'Index' : 'Rank', 'r'],
    PART_NAMES[type].name,
    type === 'hash' && 'Value',
    type === 'zset' && ['Score', 'r'],
    hasExpiries && 'Expires',
    hasActions && ACTIONS,
  ];
  const row = (element: Element): HTMLElement => {
    const { name, value, index = 0, expiry } = element;
    const label = type === 'list' ? `element ${num(index)}` : beginningOf(name).slice(0, LABEL_LENGTH);
    const action = (verb: string, mark: 'edit' | 'trash', run: (element: Element) => void): HTMLElement =>
      square(`${verb} ${label}…`, mark, { kind: 'quiet small', onclick: () => run(element) });
    return h('tr', { key: type === 'list' ? index : name },
      hasIndexes && h('td.r.dim', num(index)),
      h(type === 'hash' ? 'td.part.short' : 'td.part', h('div', pick(text(name), () => show(element)), size(name))),
      type === 'hash' && h('td.part', h('div', preview(value))),
      type === 'zset' && h('td.r', shortScore(value)),
      hasExpiries && h('td.num', expiry === undefined ? 'never' : expiry.time > Date.now() ? `in ${remaining(expiry.time)}` : 'expired'),
      hasActions && h('td.r.actions',
        edit && sizeOf(element) <= MOST_EDITED_BYTES && action('Edit', 'edit', edit), remove && action('Remove', 'trash', remove)));
  };
  return table(columns.filter((column) => column !== false), elements.map(row), { 'aria-label': 'Elements' });
}
