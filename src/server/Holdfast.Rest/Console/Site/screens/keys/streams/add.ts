import { addEntry, NEWEST } from '../../../api/entries.js';
import type { Key } from '../../../api/key.js';
import { button, square } from '../../../parts/buttons.js';
import { acts, liveDialog, type Live } from '../../../parts/dialogs.js';
import { explain, isUnsure, refusal } from '../../../parts/failures.js';
import { AS_TYPED, field, plainInput } from '../../../parts/fields.js';
import { toast } from '../../../parts/toasts.js';
import { h, type Child } from '../../../view/elements.js';
import type { OpenStream } from './open.js';

interface Typed {
  id: string;
  readonly fields: { name: string; value: string }[];
}

/** What was typed for each stream is kept until it is added. */
const unfinished = new Map<Key, Typed>();

export function askForEntry(stream: OpenStream): void {
  const { key } = stream.of;
  const typed = unfinished.get(key) ?? { id: '', fields: [{ name: '', value: '' }] };
  const filled = (): readonly (readonly [string, string])[] => typed.fields.filter(({ name, value }) => name || value).map(({ name, value }) => [name, value]);
  let fault: Child = null;
  let state: 'typing' | 'sent' | 'added' = 'typing';
  unfinished.set(key, typed);

  async function add(): Promise<void> {
    // Sent twice, it would be added twice.
    if (state !== 'typing') return;
    state = 'sent';
    live.draw();
    fault = filled().length === 0 ? refusal('Nothing was added.', 'An entry needs at least one field.') : await write();
    state = fault === null ? 'added' : 'typing';
    if (state === 'added') live.close();
    else live.draw();
  }

  async function write(): Promise<Child> {
    try {
      const id = await addEntry(stream.of, typed.id.trim() || '*', filled());
      if (id === null) return refusal('Nothing was added.', 'The stream has been deleted.');
      unfinished.delete(key);
      toast(`Added entry ${id}`);
      stream.goTo(NEWEST);
      return null;
    } catch (failure) {
      return isUnsure(failure)
        ? refusal('The entry may or may not have been added.',
          `${explain(failure)} Check the newest entries before you retry, or the entry may be added twice.`)
        : refusal('Nothing was added.', explain(failure));
    }
  }

  const press = (event: KeyboardEvent): void => { if (event.key === 'Enter' && (event.ctrlKey || event.metaKey)) void add(); };
  const pair = (one: Typed['fields'][number], at: number, draw: () => void): HTMLElement => h('div.pair', { key: `${at} of ${typed.fields.length}` },
    field('Field', plainInput(`entry-field-${at}`, one.name, (text) => { one.name = text; }, { autofocus: at === 0 })),
    field('Value', h('textarea.mono', {
      ...AS_TYPED, id: `entry-value-${at}`, rows: 1, value: one.value, onkeydown: press, oninput: (event: Event) => { one.value = (event.target as HTMLTextAreaElement).value; },
    })),
    typed.fields.length > 1 && square('Remove this field', 'close', { onclick: () => { typed.fields.splice(at, 1); draw(); } }));
  const another = (draw: () => void): void => {
    typed.fields.push({ name: '', value: '' });
    draw();
    document.getElementById(`entry-field-${typed.fields.length - 1}`)?.focus();
  };
  const content = ({ draw, close }: Live): Child => [
    h('div.drawn', fault),
    h('div.pairs', typed.fields.map((one, at) => pair(one, at, draw))),
    h('div', button('Another field', { kind: 'small', mark: 'plus', onclick: () => another(draw) })),
    field('ID', plainInput('entry-id', typed.id, (text) => { typed.id = text; }),
      { hint: 'Leave empty to generate the ID from the cluster’s clock.' }),
    acts(button('Cancel', { onclick: close }), button('Add', { kind: 'primary', type: 'submit', 'aria-busy': state === 'sent' && 'true' })),
  ];
  const live = liveDialog('Add an entry', (opened) => () => content(opened), {
    submit: () => void add(),
    closed: () => { if (state === 'typing' && filled().length > 0) toast('Not added. Your input was kept.',
      ['Continue', () => askForEntry(stream)]); },
  });
}
