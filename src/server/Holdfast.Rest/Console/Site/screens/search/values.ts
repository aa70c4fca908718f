// The cells of a query's results.
import { bytesOf, type Key, keyOf, textOf } from '../../api/key.js';
import type { Field } from '../../api/search.js';
import { keysLink, spell } from '../../parts/keynames.js';
import { type Child, h } from '../../view/elements.js';
import { plural } from '../../view/text.js';

const MAX_CHARACTERS = 160;
const SHOWN_DIMENSIONS = 4;

/** Cuts before escaping, since a value can have megabytes. */
function excerpt(value: Key): string {
  const text = textOf(value);
  const start = text === null ? value.slice(0, MAX_CHARACTERS) as Key : keyOf(text.slice(0, MAX_CHARACTERS));
  return `${spell(start)}${start === value ? '' : '…'}`;
}

export const keyAnchor = (key: Key): Child =>
  (key === '' ? h('span.dim', '(the empty key)') : h('a.mono', { href: keysLink({ key }) }, excerpt(key)));

function vector(numbers: readonly number[]): Child {
  const first = numbers.slice(0, SHOWN_DIMENSIONS).map((number) => Number(number.toPrecision(4))).join(', ');
  return [h('span.mono', `[${first}${numbers.length > SHOWN_DIMENSIONS ? ', …' : ''}]`), ' ', h('small', plural(numbers.length, 'number'))];
}

export function hashValue({ type, options }: Field, value: Key): Child {
  const Floats = options.some((option) => option === 'FLOAT64') ? Float64Array : Float32Array;
  const isVector = type === 'VECTOR' && value.length % Floats.BYTES_PER_ELEMENT === 0;
  return isVector ? vector([...new Floats(bytesOf(value).buffer)]) : excerpt(value);
}

/** The value is a JSON array of the path's matches. Numbers keep their text, because JavaScript would round large ones. */
export function documentValue({ type }: Field, value: Key): Child {
  const matches = JSON.parse(textOf(value) ?? '[]') as readonly unknown[];
  const only = matches.length === 1 ? matches[0] : null;
  if (type === 'VECTOR' && Array.isArray(only) && only.every((element) => typeof element === 'number')) return vector(only);
  return excerpt(typeof only === 'string' ? keyOf(only) : value.slice(1, -1) as Key);
}
