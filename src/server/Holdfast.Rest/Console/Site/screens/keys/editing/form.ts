import type { Basis } from '../../../api/keys.js';
import { button } from '../../../parts/buttons.js';
import { AS_TYPED } from '../../../parts/fields.js';
import { h, type Child } from '../../../view/elements.js';
import { icon } from '../../../view/icons.js';
import { num } from '../../../view/text.js';
import { readJson } from '../formats/json.js';
import { expiryFields, type ExpiryChoice } from './expiry.js';
import type { Shape } from './shape.js';

const MOST_ROWS = 22;
const FEWEST_ROWS = 6;
/** Longer texts are not read again with each letter that is typed. */
const MOST_CHECKED = 200_000;

export interface Form {
  readonly text: string;
  readonly shape: Shape;
  readonly expiry: ExpiryChoice;
  readonly expires: number | null;
  readonly basis: Basis;
  /** Whether the key has another revision by now. */
  readonly isOutdated: boolean;
  readonly isSaving: boolean;
  readonly fault: Child;
}

export interface FormActions {
  type(text: string): void;
  choose(expiry: ExpiryChoice): void;
  save(): void;
  leave(): void;
}

export const form = ({ text, shape, expiry, expires, basis, isOutdated, isSaving, fault }: Form, { type, choose, save, leave }: FormActions): Child => [
  isOutdated && h('div.inset.warn', icon('warn'), h('span', h('b',
    'This key has changed since you opened it. '), 'If you choose Save, you can compare both versions before anything is written.')),
  fault,
  h('div.field', { key: 'value' },
    h('textarea.mono', { ...AS_TYPED, rows: rowsFor(text), value: text, 'aria-label': 'Value', oninput: (event: Event) => type((event.target as HTMLTextAreaElement).value) }),
    h('p.hint', { role: 'status' }, hintFor(text, shape))),
  h('div.row', { key: 'acts' },
    h('span.row', h('label', { for: 'edit-expiry' }, 'Expires'), expiryFields('edit-expiry', expiry, expires, choose)),
    h('span.row.push', h('span.dim', basis === 'absent'
      ? 'Will be saved only if the key still does not exist'
      : `Will be saved only if the key is still at revision ${num(basis)}`),
      button('Cancel', { onclick: leave }), button('Save', { kind: 'primary', 'aria-busy': isSaving && 'true', onclick: save }))),
];

const rowsFor = (text: string): number => Math.max(FEWEST_ROWS, Math.min(MOST_ROWS, text.split('\n', MOST_ROWS).length + 1));

/** What becomes of the text when it is saved. */
function hintFor(text: string, { form: written, isCompactJson }: Shape): Child {
  if (written === 'hex') return 'These are the bytes of the value, in hexadecimal.';
  if (!isCompactJson) return null;
  return text.length > MOST_CHECKED || readJson(text)
    ? 'The value will be saved as compact JSON, its original format.'
    : h('span.warn', icon('warn'), ' The value is no longer valid JSON. You can still save it.');
}

/** To where one types, at the beginning: browsers put the cursor at the end, out of sight. */
export function focusField(): void {
  const field = document.querySelector<HTMLTextAreaElement>('.detail textarea');
  field?.setSelectionRange(0, 0);
  field?.focus();
}
