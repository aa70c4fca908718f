import { AS_TYPED, field } from '../../../parts/fields.js';
import { h } from '../../../view/elements.js';

/** The text of a JSON value. Ctrl+Enter submits the form. */
export function documentField(text: string, change: (text: string) => void, options: { rows: number; autofocus?: boolean }): HTMLElement {
  const oninput = (event: Event): void => change((event.target as HTMLTextAreaElement).value);
  const onkeydown = (event: KeyboardEvent): void => {
    if (event.key !== 'Enter' || event.isComposing || !(event.ctrlKey || event.metaKey)) return;
    event.preventDefault();
    (event.target as HTMLTextAreaElement).form?.requestSubmit();
  };
  return field('Value', h('textarea.mono', { ...AS_TYPED, ...options, id: 'document-text', value: text, oninput, onkeydown }));
}
