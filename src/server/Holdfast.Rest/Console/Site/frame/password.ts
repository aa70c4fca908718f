// Lets any user who knows their console password replace it.
import { changePassword, logIn } from '../api/session.js';
import { button } from '../parts/buttons.js';
import { acts, liveDialog } from '../parts/dialogs.js';
import { explain, isUnsure, refusal } from '../parts/failures.js';
import { field, plainInput } from '../parts/fields.js';
import { passwordFault } from '../parts/password.js';
import { toast } from '../parts/toasts.js';
import { h, type Child } from '../view/elements.js';
import { askToLogIn, goOnAs } from './session.js';

export function changeOwnPassword(user: string): void {
  const typed = { current: '', next: '', repeated: '' };
  let faults: Partial<Record<keyof typeof typed, string | null>> = {};
  let failed: Child = null;
  let isBusy = false;

  async function submit(): Promise<void> {
    if (isBusy) return;
    const { current, next, repeated } = typed;
    faults = { next: passwordFault(next), repeated: repeated === next ? null : 'The two new passwords differ.' };
    failed = null;
    isBusy = !faults.next && !faults.repeated;
    live.draw();
    if (!isBusy) return;
    try {
      await changePassword({ current_password: current, new_password: next });
    } catch (failure) {
      failed = refusal(isUnsure(failure) ? 'It isn’t known whether the password was changed.' : 'Nothing was changed.', explain(failure));
      isBusy = false;
      return live.draw();
    }

    // The change has ended this session too.
    await logIn({ user, password: next }).then(goOnAs, askToLogIn);
    live.close();
    toast('Your password was changed');
  }

  const input = (name: keyof typeof typed, label: string): HTMLElement => field(label,
    plainInput(`password-${name}`, typed[name], (text) => { typed[name] = text; }, {
      type: 'password', required: true, autofocus: name === 'current',
      autocomplete: name === 'current' ? 'current-password' : 'new-password',
    }), { fault: faults[name] ?? null });
  const live = liveDialog(`Change the password of ${user}`, ({ close }) => () => [
    h('div.drawn', failed),
    h('p', 'Your other console sessions will end. Your secrets keep working.'),
    input('current', 'Current password'), input('next', 'New password'), input('repeated', 'Repeat the new password'),
    acts(button('Cancel', { onclick: close }),
      button('Change password', { kind: 'primary', type: 'submit', 'aria-busy': isBusy && 'true' })),
  ], { submit: () => void submit() });
}
