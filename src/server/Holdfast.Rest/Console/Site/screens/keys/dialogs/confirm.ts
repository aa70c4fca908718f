import { isOutdated } from '../../../api/keys.js';
import { button } from '../../../parts/buttons.js';
import { acts, dialog } from '../../../parts/dialogs.js';
import { refusal } from '../../../parts/failures.js';
import { toast } from '../../../parts/toasts.js';
import { h, type Child } from '../../../view/elements.js';
import { render } from '../../../view/render.js';
import { unwritten } from '../parts.js';

export const notDone = (failure: unknown, what: 'deleted' | 'acknowledged'): Child => (isOutdated(failure)
  ? refusal(`Nothing was ${what}.`, 'The key has changed since you opened it. Review it, then try again.')
  : unwritten(failure, what));

/** Asks before a write that can't be undone, and that does no harm when it is tried again. `write` says what it did. */
export function confirm(title: string, text: Child, label: string, what: 'deleted' | 'acknowledged', write: () => Promise<string>): void {
  const place = h('div');
  const carryOut = async (close: () => void): Promise<void> => {
    try {
      toast(await write());
      close();
    } catch (failure) {
      render(place, notDone(failure, what));
    }
  };
  dialog(title, (close) => [
    text, place, acts(button('Cancel', { onclick: close, autofocus: true }), button(label, { kind: 'final', onclick: () => void carryOut(close) })),
  ]);
}
