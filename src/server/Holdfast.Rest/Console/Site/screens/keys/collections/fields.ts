// The form fields of an element.
import type { KeyType } from '../../../api/elements.js';
import { AS_TYPED, field, plainInput } from '../../../parts/fields.js';
import { h, type Child } from '../../../view/elements.js';
import { bytesOfEdited, editableOf, HEX, type Editable } from '../editing/shape.js';
import { writeHex } from '../formats/hex.js';
import { PART_NAMES } from '../types.js';
import type { ElementInput } from './input.js';

interface BytesFieldOptions {
  /** With one row, Enter submits the form and Shift+Enter starts a new line. */
  readonly rows: number;
  readonly autofocus?: boolean;
  readonly fault?: string | null;
}

/** Any bytes, typed as text or in hexadecimal. */
export function bytesField(label: string, typed: Editable, change: (next: Editable) => void, options: BytesFieldOptions): HTMLElement {
  const { rows, autofocus = false, fault = null } = options;
  const isHex = typed.shape.form === 'hex';
  const id = `bytes-${label.toLowerCase()}`;
  const oninput = (event: Event): void => change({ ...typed, text: (event.target as HTMLTextAreaElement).value });
  const onkeydown = (event: KeyboardEvent): void => {
    if (event.key !== 'Enter' || event.isComposing || !(event.ctrlKey || event.metaKey || (rows === 1 && !event.shiftKey))) return;
    event.preventDefault();
    (event.target as HTMLTextAreaElement).form?.requestSubmit();
  };
  const bytes = isHex ? bytesOfEdited(typed.text, typed.shape) : null;
  const asText = bytes instanceof Uint8Array ? editableOf(bytes) : null;
  const isOnlyHex = isHex && asText?.shape.form !== 'text';
  const toggle = (): void => change(asText ?? { text: writeHex(bytesOfEdited(typed.text, typed.shape) as Uint8Array), shape: HEX });
  const hint = isHex ? 'These are bytes in hexadecimal.' : typed.shape.isCompactJson && 'Valid JSON will be saved in its compact form.';
  const style = { '--rows': String(rows) };
  return h('div.bytes',
    field(label, h('textarea.mono', { ...AS_TYPED, id, rows, style, value: typed.text, autofocus, oninput, onkeydown }), { hint, fault }),
    h('label.check', h('input', { type: 'checkbox', checked: isHex, disabled: isOnlyHex, onchange: toggle }), 'Hex'));
}

/** `focus`: the part that gets the focus when the dialog opens. */
export function elementFields(
  type: KeyType, input: ElementInput, change: (next: ElementInput) => void, focus?: 'name' | 'value', fault: string | null = null,
): Child {
  const { name: nameLabel, value: valueLabel } = PART_NAMES[type];
  const nameOptions = { rows: type === 'list' ? 4 : 1, autofocus: focus === 'name', fault };
  const autofocus = focus === 'value';
  return [
    bytesField(nameLabel, input.name, (name) => change({ ...input, name }), nameOptions),
    type === 'zset'
      ? field(valueLabel, plainInput('element-score', input.score, (score) => change({ ...input, score }), { autofocus }))
      : valueLabel && bytesField(valueLabel, input.value, (value) => change({ ...input, value }), { rows: 4, autofocus }),
  ];
}
