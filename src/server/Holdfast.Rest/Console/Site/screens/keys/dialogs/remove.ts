import { deleteKey } from '../../../api/elements.js';
import type { Key } from '../../../api/key.js';
import { deleteValue, isOutdated, readValue, writeValue, type Stored } from '../../../api/keys.js';
import { button } from '../../../parts/buttons.js';
import { acts, dialog } from '../../../parts/dialogs.js';
import { explain } from '../../../parts/failures.js';
import { brief } from '../../../parts/keynames.js';
import { toast } from '../../../parts/toasts.js';
import { h } from '../../../view/elements.js';
import { render } from '../../../view/render.js';
import { num } from '../../../view/text.js';
import { confirm, notDone } from './confirm.js';

/** Deletes a key that still has the revision that was seen. `changed` is called after that, and after it was undone. */
export function removeKey(stored: Stored, { deleted, restored }: { deleted: () => void; restored: () => void }): void {
  const name = brief(stored.key);
  const isWhole = stored.bytes.length === stored.size;
  const place = h('div');
  const remove = async (close: () => void): Promise<void> => {
    try {
      await deleteSeen(stored.key, stored.revision);
      close();
      deleted();
      toast(`Deleted ${name}`, isWhole ? ['Undo', () => void restore(stored, restored)] : undefined);
    } catch (failure) {
      render(place, notDone(failure, 'deleted'));
    }
  };
  dialog('Delete this key?', (close) => [
    h('p', h('code', name), `, revision ${num(stored.revision)}. `,
      isWhole ? 'You can undo the deletion right afterwards.'
        : 'This can’t be undone, because only part of the value is loaded. To keep a copy, download the value first.'),
    place,
    acts(button('Cancel', { onclick: close, autofocus: true }), button('Delete', { kind: 'final', onclick: () => void remove(close) })),
  ]);
}

/** Deletes a key that holds no string. `has` says how much goes with it. With a revision, the key must still have it. */
export function removeCollection(key: Key, has: string, deleted: (key: Key) => void, revision: number | null = null): void {
  confirm('Delete this key?', h('p', h('code', brief(key)), ` has ${has}. This can’t be undone.`), 'Delete', 'deleted', async () => {
    await (revision === null ? deleteKey(key) : deleteSeen(key, revision));
    deleted(key);
    return `Deleted ${brief(key)}`;
  });
}

async function deleteSeen(key: Key, revision: number): Promise<void> {
  try {
    await deleteValue(key, revision);
  } catch (failure) {
    // A key that is gone by now needs no deletion. One of another type can't be read as a value.
    if (!isOutdated(failure) || await readValue(key, { first: 1 }).catch(() => 'exists') !== null) throw failure;
  }
}

async function restore(stored: Stored, restored: () => void): Promise<void> {
  if (stored.expires !== null && stored.expires <= Date.now()) return toast(`${brief(stored.key)} has expired, so it was not restored`);
  try {
    await writeValue(stored.key, stored.bytes, stored.expires, 'absent');
    toast(`Restored ${brief(stored.key)}`);
    restored();
  } catch (failure) {
    dialog('The key was not restored', (close) => [
      h('p', isOutdated(failure) ? 'Another client has created the key again, so the deletion was not undone.' : explain(failure)),
      acts(button('Close', { onclick: close }), !isOutdated(failure) && button('Try again', { kind: 'primary', onclick: () => { close(); void restore(stored, restored); } })),
    ]);
  }
}
