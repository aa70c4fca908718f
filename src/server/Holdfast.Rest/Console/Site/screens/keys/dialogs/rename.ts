import { named } from '../../../api/commands.js';
import { databaseOf } from '../../../api/databases.js';
import { renameCollection } from '../../../api/edits.js';
import type { Key } from '../../../api/key.js';
import { deleteValue, isOutdated, readValue, writeValue, type Stored } from '../../../api/keys.js';
import { button } from '../../../parts/buttons.js';
import { acts, dialog, liveDialog } from '../../../parts/dialogs.js';
import { explain, isUnsure, refusal } from '../../../parts/failures.js';
import { field, plainInput } from '../../../parts/fields.js';
import { brief, spellName, typedName } from '../../../parts/keynames.js';
import { toast } from '../../../parts/toasts.js';
import { h, type Child } from '../../../view/elements.js';
import { rich } from '../../../view/text.js';

export interface RenameActions {
  renamed(key: Key): void;
  /** Keys were written. */
  changed(): void;
}

/** The result of a rename: done, refused because the name exists, or a message that says why it failed. */
type Result = 'done' | 'taken' | HTMLElement;

/**
 * Gives a value another key. The two keys may be in different partitions, which no single write changes. So the new one is created first and the old one deleted then: whatever
 * happens between the two, the value is there.
 */
export function renameKey(seen: Stored, { renamed, changed }: RenameActions): void {
  askForName(seen.key, async (key) => {
    try {
      const from = await readValue(seen.key);
      if (from?.revision !== seen.revision || from.isOld) {
        const why = from?.isOld ? 'The partition of this key has no leader now.'
          : 'The key has changed since you opened it. Review it, then try again.';
        return refusal('Nothing was renamed.', why);
      }

      await writeValue(key, from.bytes, from.expires, 'absent');
      renamed(key);
      void leave(from, key, changed);
      return 'done';
    } catch (failure) {
      return isOutdated(failure) ? 'taken'
        : refusal('The old key is unchanged.', `${explain(failure)} Check whether the new key exists before you try again.`);
    }
  });
}

/** Renames a collection or stream atomically, with whatever it holds by then. */
export function renameCollectionKey(old: Key, { renamed, changed }: RenameActions): void {
  askForName(old, async (key) => {
    try {
      if (!await renameCollection(named(old), named(key))) return 'taken';
      renamed(key);
      changed();
      toast(`Renamed to ${brief(key)}`);
      return 'done';
    } catch (failure) {
      return isUnsure(failure)
        ? refusal('The key may or may not have been renamed.', `${explain(failure)} Check whether the new key exists before you try again.`)
        : refusal('Nothing was renamed.', explain(failure));
    }
  });
}

function askForName(old: Key, move: (key: Key) => Promise<Result>): void {
  let name = spellName(old);
  let fault: string | null = null;
  let trouble: Child = null;
  let isBusy = false;

  const run = async (): Promise<void> => {
    if (isBusy) return;
    const key = typedName(name, old);
    trouble = null;
    fault = name === '' ? 'The key must not be empty.'
      : key === old ? 'The new name is the same as the current name.'
      : databaseOf(key) !== databaseOf(old) ? 'Names that start with \\xFFdb are reserved.' : null;
    isBusy = fault === null;
    live.draw();
    if (fault !== null) return;
    const result = await move(key);
    if (result === 'done') return live.close();
    if (result === 'taken') fault = 'A key with this name already exists.';
    else trouble = result;
    isBusy = false;
    live.draw();
  };

  const live = liveDialog('Rename this key', ({ close }) => () => [
    trouble,
    field('New name', plainInput('new-name', name, (text) => { name = text; }, { autofocus: true }),
      { hint: 'The value and expiry are kept. Applications that use the old name will no longer find the key.', fault }),
    acts(button('Cancel', { onclick: close }), button('Rename', { kind: 'primary', type: 'submit', 'aria-busy': isBusy && 'true' })),
  ], { submit: () => void run() });
}

/** The second half: the value has its new key, and the old one goes unless somebody has changed it. */
async function leave(from: Stored, key: Key, changed: () => void): Promise<void> {
  const again = (close: () => void): void => {
    close();
    void leave(from, key, changed);
  };
  try {
    await deleteValue(from.key, from.revision);
    changed();
    toast(`Renamed to ${brief(key)}`);
  } catch (failure) {
    dialog('Both keys exist now', (close) => [
      h('p', h('code', brief(key)), ' has the value. ', h('code', brief(from.key)), isOutdated(failure)
        ? ' was changed during the rename, so it was not deleted. Compare the two keys, and delete the one that you don’t need.'
        : [' may still exist because it could not be deleted: ', rich(explain(failure))]),
      acts(button('Close', { onclick: close }), !isOutdated(failure) && button('Delete the old one', { kind: 'primary', onclick: () => again(close) })),
    ]);
  }
}
