import { named } from '../../../api/commands.js';
import { databaseOf } from '../../../api/databases.js';
import { COMMANDS_TO_CREATE_DOCUMENT, createDocument, DOCUMENT_TYPE } from '../../../api/documents.js';
import { commandsToCreate, createCollection } from '../../../api/edits.js';
import type { KeyType } from '../../../api/elements.js';
import type { Key } from '../../../api/key.js';
import { isOutdated, writeValue } from '../../../api/keys.js';
import type { Session } from '../../../api/session.js';
import { button } from '../../../parts/buttons.js';
import { acts, liveDialog, type Live } from '../../../parts/dialogs.js';
import { refusal } from '../../../parts/failures.js';
import { field, plainInput } from '../../../parts/fields.js';
import { brief, spellName, typedName } from '../../../parts/keynames.js';
import { toast } from '../../../parts/toasts.js';
import { h, type Child } from '../../../view/elements.js';
import { bytesField, elementFields } from '../collections/fields.js';
import { EMPTY_INPUT, parseInput, type ElementInput } from '../collections/input.js';
import { documentField } from '../documents/field.js';
import { expiryFields, expiryOf, NEVER, type ExpiryChoice } from '../editing/expiry.js';
import { bytesOfEdited, PLAIN } from '../editing/shape.js';
import { unwritten } from '../parts.js';
import { mayRun } from '../rights.js';
import { nounOf, TYPE_NAMES, typeName } from '../types.js';

/** What was typed for a key that isn't there yet. It is kept until that is created. */
interface Unfinished {
  readonly name: string;
  readonly type: KeyType | 'string' | typeof DOCUMENT_TYPE;
  /** The first element. A string or a document uses only its value. */
  readonly input: ElementInput;
  readonly expiry: ExpiryChoice;
}

let unfinished: Unfinished | null = null;

/**
 * Asks for a new key. `beside` is the prefix or key that its name begins with, and gives its database.
 * `isExact`: the user has chosen that very key, so the kept input for another one is not offered.
 */
export function createKey(session: Session, beside: Key, created: (key: Key) => void, isExact = false): void {
  const fresh: Unfinished = { name: spellName(beside), type: 'string', input: EMPTY_INPUT, expiry: NEVER };
  const resumed = isExact && unfinished?.name !== fresh.name ? null : unfinished;
  let { name, type, input, expiry } = resumed ?? fresh;
  let nameFault: string | null = null;
  let fault: Child = null;
  let state: 'typing' | 'sent' | 'done' = 'typing';

  async function create(): Promise<void> {
    if (state !== 'typing') return;
    const key = typedName(name, beside);
    nameFault = name === '' ? 'The key must not be empty.' : null;
    fault = null;
    if (nameFault !== null) return live.draw();
    state = 'sent';
    live.draw();
    const result = await write(key).catch((failure: unknown) => unwritten(failure, 'created'));
    state = result === true ? 'done' : 'typing';
    if (result === true) return finish(key);
    if (result === false) nameFault = 'This key already exists. Open it to edit it.';
    else fault = typeof result === 'string' ? refusal('The key can’t be created yet.', result) : result;
    live.draw();
  }

  /** Returns whether the key was created, or a text that says what is wrong with the input. */
  async function write(key: Key): Promise<boolean | string> {
    const expires = expiryOf(expiry, null);
    if (typeof expires === 'string') return expires;
    if (type === DOCUMENT_TYPE) return await createDocument(named(key), input.value.text, expires);
    if (type === 'string') {
      const bytes = bytesOfEdited(input.value.text, input.value.shape);
      return typeof bytes === 'string' ? bytes : await createString(key, bytes, expires);
    }

    const first = parseInput(type, input);
    return typeof first === 'string' ? first : await createCollection(named(key), type, first, expires);
  }

  function finish(key: Key): void {
    live.close();
    toast(`Created ${brief(key)}`);
    created(key);
  }

  const change = (next: ElementInput): void => {
    input = next;
    live.draw();
  };
  const chooseType = (event: Event): void => {
    type = (event.target as HTMLSelectElement).value as Unfinished['type'];
    live.draw();
  };
  const types: string[] = (Object.keys(TYPE_NAMES) as KeyType[]).filter((one) => mayRun(session, commandsToCreate(one)));
  if (mayRun(session, COMMANDS_TO_CREATE_DOCUMENT)) types.push(DOCUMENT_TYPE);
  const content = ({ draw, close }: Live): Child => [
    h('div.drawn', fault),
    field('Key', plainInput('new-key', name, (text) => { name = text; }, { autofocus: true }), { fault: nameFault }),
    types.length > 0 && field('Type', h('select', { id: 'new-type', value: type, onchange: chooseType },
      h('option', { value: 'string' }, 'string'), types.map((one) => h('option', { value: one }, typeName(one)))),
      { hint: type !== 'string' && type !== DOCUMENT_TYPE
        && `Enter the first ${type === 'stream' ? 'entry' : nounOf(type)}. You can add more afterwards.` }),
    h('div.drawn', { key: type }, type === 'string'
      ? bytesField('Value', input.value, (value) => change({ ...input, value }), { rows: 6 })
      : type === DOCUMENT_TYPE ? documentField(input.value.text, (text) => change({ ...input, value: { text, shape: PLAIN } }), { rows: 6 })
      : elementFields(type, input, change)),
    h('div.field', h('label', { for: 'new-expiry' }, 'Expires'), h('div.row', expiryFields('new-expiry', expiry, null, (next) => { expiry = next; draw(); }))),
    acts(button('Cancel', { onclick: close }),
      button('Create', { kind: 'primary', type: 'submit', 'aria-busy': state === 'sent' && 'true' })),
  ];
  const title = databaseOf(beside) === 0 ? 'New key' : `New key in database ${databaseOf(beside)}`;
  const live = liveDialog(title, (opened) => () => content(opened), {
    submit: () => void create(),
    closed: () => {
      if (resumed) unfinished = null;
      if (state === 'done' || (input.name.text === '' && input.value.text === '')) return;
      unfinished = { name, type, input, expiry };
      toast('Not created. Your input was kept.', ['Continue', () => createKey(session, beside, created)]);
    },
  });
}

/** Returns false if the key exists. */
async function createString(key: Key, bytes: Uint8Array<ArrayBuffer>, expires: number | null): Promise<boolean> {
  try {
    await writeValue(key, bytes, expires, 'absent');
    return true;
  } catch (failure) {
    if (!isOutdated(failure)) throw failure;
    return false;
  }
}
