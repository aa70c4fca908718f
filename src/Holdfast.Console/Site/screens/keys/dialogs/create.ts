import { NO_KEY, type Key } from '../../../api/key.js';
import { isOutdated, readValue, writeValue } from '../../../api/keys.js';
import { button } from '../../../parts/buttons.js';
import { acts, liveDialog, type Live } from '../../../parts/dialogs.js';
import { refusal } from '../../../parts/failures.js';
import { AS_TYPED, field, plainInput } from '../../../parts/fields.js';
import { brief, spell, typedKey } from '../../../parts/keynames.js';
import { toast } from '../../../parts/toasts.js';
import { h, type Child } from '../../../view/elements.js';
import { expiryFields, expiryOf, NEVER, type ExpiryChoice } from '../editing/expiry.js';
import { areSame } from '../editing/shape.js';
import { unwritten } from '../parts.js';

/** What was typed for a key that isn't there yet. It is kept until that is created. */
interface Unfinished {
  readonly name: string;
  readonly value: string;
  readonly expiry: ExpiryChoice;
}

let unfinished: Unfinished | null = null;

/** Asks for a new key. `beside` is the prefix or key that its name begins with. */
export function createKey(beside: Key, created: (key: Key) => void): void {
  let { name, value, expiry } = unfinished ?? { name: spell(beside), value: '', expiry: NEVER };
  let nameFault: string | null = null;
  let fault: Child = null;
  let isDone = false;

  const create = async (live: Live): Promise<void> => {
    const key = typedKey(name, beside);
    const expires = expiryOf(expiry, null);
    nameFault = key === NO_KEY ? 'The key must not be empty.' : null;
    fault = typeof expires === 'string' ? refusal('The key can’t be created yet.', expires) : null;
    if (nameFault === null && typeof expires !== 'string') await write(key, expires, live);
    if (!isDone) live.draw();
  };

  async function write(key: Key, expires: number | null, live: Live): Promise<void> {
    const bytes = new TextEncoder().encode(value);
    try {
      await writeValue(key, bytes, expires, 'absent').catch(async (failure: unknown) => {
        // An answer may have got lost, and this be the key that was created before.
        const there = isOutdated(failure) ? await readValue(key) : null;
        if (!there || !areSame(there.bytes, bytes)) throw failure;
      });
      isDone = true;
      unfinished = null;
      live.close();
      toast(`Created ${brief(key)}`);
      created(key);
    } catch (failure) {
      if (isOutdated(failure)) nameFault = 'This key already exists. Open it to edit it.';
      else fault = unwritten(failure, 'created');
    }
  }

  const typeValue = (event: Event): void => { value = (event.target as HTMLTextAreaElement).value; };
  const press = (event: KeyboardEvent): void => { if (event.key === 'Enter' && (event.ctrlKey || event.metaKey)) void create(live); };
  const content = ({ draw, close }: Live): Child => [
    fault,
    field('Key', plainInput('new-key', name, (text) => { name = text; }, { autofocus: true }), { fault: nameFault }),
    field('Value', h('textarea.mono', { ...AS_TYPED, id: 'new-value', rows: 6, value, oninput: typeValue, onkeydown: press })),
    h('div.field', h('label', { for: 'new-expiry' }, 'Expires'), h('div.row', expiryFields('new-expiry', expiry, null, (next) => { expiry = next; draw(); }))),
    acts(button('Cancel', { onclick: close }), button('Create', { kind: 'primary', type: 'submit' })),
  ];
  const live = liveDialog('New key', (opened) => () => content(opened), {
    submit: () => void create(live),
    closed: () => {
      if (isDone) return;
      unfinished = value === '' ? null : { name, value, expiry };
      if (unfinished) toast('Not created. Your input was kept.', ['Continue', () => createKey(beside, created)]);
    },
  });
}
