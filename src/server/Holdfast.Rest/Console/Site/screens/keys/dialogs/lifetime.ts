import { named } from '../../../api/commands.js';
import { setExpiry } from '../../../api/edits.js';
import type { Key } from '../../../api/key.js';
import { isOutdated, readValue, writeValue, type Stored } from '../../../api/keys.js';
import { button } from '../../../parts/buttons.js';
import { acts, liveDialog, type Live } from '../../../parts/dialogs.js';
import { refusal } from '../../../parts/failures.js';
import { toast } from '../../../parts/toasts.js';
import { h, type Child } from '../../../view/elements.js';
import { expiryFields, expiryOf, KEPT } from '../editing/expiry.js';
import { remaining } from '../list/rows.js';
import { unwritten } from '../parts.js';

/** Changes when a string expires, and leaves its value as it is. */
export function changeExpiry(seen: Stored, changed: () => void): void {
  askForExpiry(seen.expires, changed, async (expires) => {
    // A value and its expiry are written together, so the whole value goes back.
    const now = await readValue(seen.key);
    if (now?.revision !== seen.revision) return false;
    await writeValue(seen.key, now.bytes, expires, now.revision);
    return true;
  });
}

/** Changes when a collection or stream expires. That overwrites no element, so it works however busy the key is. */
export function changeCollectionExpiry(key: Key, current: number | null, changed: () => void): void {
  askForExpiry(current, changed, (expires) => setExpiry(named(key), expires));
}

/** `save` returns false if the key is no longer as it was shown. */
function askForExpiry(current: number | null, changed: () => void, save: (expires: number | null) => Promise<boolean>): void {
  let expiry = KEPT;
  let fault: Child = null;

  const run = async (live: Live): Promise<void> => {
    const expires = expiryOf(expiry, current);
    if (expiry.choice === 'kept') return live.close();
    if (typeof expires === 'string') fault = refusal('Nothing was changed.', expires);
    else await write(expires, live);
    live.draw();
  };

  async function write(expires: number | null, live: Live): Promise<void> {
    const outdated = refusal('Nothing was changed.', 'The key has changed since you opened it. Review it, then try again.');
    try {
      if (!await save(expires)) {
        fault = outdated;
        return;
      }

      live.close();
      toast(expires === null ? 'The key no longer expires' : `The key expires in ${remaining(expires)}`);
      changed();
    } catch (failure) {
      fault = isOutdated(failure) ? outdated : unwritten(failure, 'changed');
    }
  }

  const live = liveDialog('Change when this key expires', ({ draw, close }) => () => [
    fault,
    h('div.field', h('label', { for: 'key-expiry' }, 'Expires'),
      h('div.row', expiryFields('key-expiry', expiry, current, (next) => { expiry = next; draw(); }))),
    acts(button('Cancel', { onclick: close }), button('Change', { kind: 'primary', type: 'submit' })),
  ], { submit: () => void run(live) });
}
