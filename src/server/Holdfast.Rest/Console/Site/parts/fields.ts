import { h, type Child, type Props } from '../view/elements.js';
import { icon } from '../view/icons.js';

/** For names, keys, values and rules: a browser must not correct or complete them. */
export const AS_TYPED = { autocomplete: 'off', autocapitalize: 'none', spellcheck: 'false' } as const;

let count = 0;

/** A control with its name. `fault` says what to do, and stands where the hint was. */
export function field(label: Child, control: HTMLElement, { hint, fault }: { hint?: Child; fault?: string | null } = {}): HTMLElement {
  control.id ||= `field-${++count}`;
  const about = `${control.id}-about`;
  if (hint || fault) control.setAttribute('aria-describedby', about);
  if (fault) control.setAttribute('aria-invalid', 'true');
  return h('div.field', h('label', { for: control.id }, label), control,
    fault ? h('p.fault', { id: about, role: 'alert' }, icon('bad'), fault) : hint ? h('p.hint', { id: about }, hint) : null);
}

/** One line of such text. `typed` gets it after each letter. */
export const plainInput = (id: string, value: string, typed: (text: string) => void, more: Props = {}): HTMLElement => h('input.mono', {
  ...AS_TYPED, id, value, oninput: (event: Event) => typed((event.target as HTMLInputElement).value), ...more,
});
