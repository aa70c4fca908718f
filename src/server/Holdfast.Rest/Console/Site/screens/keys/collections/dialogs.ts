// Shows or removes one element.
import { removeElement } from '../../../api/edits.js';
import { readCurrent, type Collection, type CollectionType, type Element } from '../../../api/elements.js';
import { bytesOf, type Key } from '../../../api/key.js';
import { button } from '../../../parts/buttons.js';
import { acts, dialog, liveDialog } from '../../../parts/dialogs.js';
import { explain, isUnsure, refusal } from '../../../parts/failures.js';
import { toast } from '../../../parts/toasts.js';
import { h, type Child } from '../../../view/elements.js';
import { conflictNote } from '../editing/conflict.js';
import { fieldOf } from '../streams/entry.js';
import { nounOf, PART_NAMES } from '../types.js';
import { contentOf } from './input.js';
import { preview } from './table.js';

/** The labels and bytes of an element's parts. */
function partsOf(type: CollectionType, element: Element): readonly (readonly [string, Key])[] {
  const { name, value } = PART_NAMES[type];
  return value === undefined ? [[name, element.name]] : [[name, element.name], [value, contentOf(type, element)]];
}

export async function showElement(type: CollectionType, element: Element): Promise<void> {
  const parts = await Promise.all(partsOf(type, element).map(([label, bytes]) => fieldOf(label as Key, bytesOf(bytes))));
  dialog(PART_NAMES[type].name, (close) => [
    h('div.entry', h('dl', parts.map((draw) => draw()))), acts(button('Close', { onclick: close, autofocus: true })),
  ], { wide: true });
}

/** `removed` is also called if another client has removed the element. */
export function askToRemove(of: Collection, element: Element, isLast: boolean, removed: () => void): void {
  const noun = nounOf(of.type);
  let seen: Element | null = element;
  let note: Child = null;
  let isBusy = false;

  async function remove(target: Element): Promise<void> {
    if (await removeElement(of, target) === 'done') {
      live.close();
      toast(`Removed the ${noun}`);
      return removed();
    }

    seen = await readCurrent(of, target);
    note = seen
      ? conflictNote(`This ${noun} has changed since it was loaded.`, 'Nothing was removed. Its current contents are shown below.')
      : conflictNote(`This ${noun} ${of.type === 'list' ? 'was removed or moved' : 'no longer exists'}.`, 'Nothing was removed.');
    if (!seen) removed();
  }

  async function confirm(): Promise<void> {
    if (isBusy || !seen) return;
    isBusy = true;
    live.draw();
    await remove(seen).catch((failure: unknown) => {
      note = isUnsure(failure)
        ? refusal(`The ${noun} may or may not have been removed.`, `${explain(failure)} Check before you retry.`)
        : refusal('Nothing was removed.', explain(failure));
    });
    isBusy = false;
    live.draw();
  }

  const live = liveDialog(`Remove this ${noun}?`, ({ close }) => () => [
    h('div.drawn', note),
    seen && [
      h('div.inset', h('div.fields', partsOf(of.type, seen).map(([label, bytes]) => h('div', h('span.dim', label), preview(bytes))))),
      h('p', 'This can’t be undone.', isLast && ` It is the last ${noun}, so the key will be deleted.`),
    ],
    acts(button(seen ? 'Cancel' : 'Close', { onclick: close, autofocus: true }),
      seen && button('Remove', { kind: 'final', 'aria-busy': isBusy && 'true', onclick: () => void confirm() })),
  ]);
}
