// How IDs, names and fields stand in tables.
import type { Entry } from '../../../api/entries.js';
import type { Key } from '../../../api/key.js';
import { spell } from '../../../parts/keynames.js';
import { h, type Child } from '../../../view/elements.js';
import { bytes, clock, plural } from '../../../view/text.js';
import { writeHex } from '../formats/hex.js';
import { readText } from '../formats/text.js';
import { timeOf } from './ids.js';

const NAME_BYTES = 200;
const TEXT_BYTES = 200;
const HEX_BYTES = 16;
const MOST_FIELDS = 4;

/** The name of a field, group or consumer. */
export const spelled = (name: Key): Child =>
  (name === '' ? h('i.dim', 'no name') : h('bdi', spell(name.slice(0, NAME_BYTES) as Key), name.length > NAME_BYTES && '…'));

/** Opens or chooses what it names. */
export const pick = (label: Child, onclick: () => void, isChosen?: boolean): HTMLElement =>
  h('button.pick.mono', { type: 'button', onclick, 'aria-pressed': isChosen !== undefined && String(isChosen) }, label);

/** An ID above its time. */
export function idCell(id: string, open?: () => void, below?: Child): HTMLElement {
  const time = timeOf(id);
  return h('td.id', open ? pick(id, open) : h('span.mono', id), time && h('small.num', clock(time)), below);
}

/** The beginnings of an entry's first fields, a line each. */
export function preview({ fields }: Entry): HTMLElement {
  const shown = fields.length > MOST_FIELDS ? fields.slice(0, MOST_FIELDS - 1) : fields;
  return h('div.fields', shown.map(([name, value]) => h('div', h('span.mono.clip.dim', spelled(name)), beginning(value))),
    shown.length < fields.length && h('small', `and ${plural(fields.length - shown.length, 'more field')}`));
}

function beginning(value: Uint8Array): Child {
  const isCut = value.length > TEXT_BYTES;
  const text = readText(value.subarray(0, TEXT_BYTES), isCut);
  return [h('span.mono.clip', h('bdi', text ?? writeHex(value.subarray(0, HEX_BYTES)))), (isCut || !text) && h('small.num', text === '' ? 'empty' : bytes(value.length))];
}
