import { whoAsks, type Session } from '../../../api/session.js';
import { changeUser, type User } from '../../../api/users.js';
import { goOnAs } from '../../../frame/session.js';
import { button } from '../../../parts/buttons.js';
import { acts, liveDialog } from '../../../parts/dialogs.js';
import { explain, refusal } from '../../../parts/failures.js';
import { toast } from '../../../parts/toasts.js';
import { h, type Child } from '../../../view/elements.js';
import { effectsOf } from '../effects.js';
import { confirm, effectList } from './confirm.js';
import { rights } from './rights.js';

/** Changes what a user may do. */
export function changeRights(users: readonly User[], user: User, session: Session, changed: () => void): void {
  let fault: Child = null;
  const may = rights({ start: user, name: () => user.name, isNew: false, redraw: () => opened.draw() });
  const effects = (): ReturnType<typeof effectsOf> => (may.preview ? effectsOf(users, user, may.preview, session) : []);

  const run = async (force: boolean): Promise<void> => {
    await changeUser(user.name, may.change, force);
    if (user.name === session.user) goOnAs(await whoAsks());
    toast(`Rules of ${user.name} updated`);
    changed();
  };
  const save = async (): Promise<void> => {
    const said = new Set(effects().map(({ text }) => text));
    await may.settle();
    // Whoever is faster than the preview has not read yet what comes of it.
    if (!may.preview || effects().some(({ text }) => !said.has(text))) return;
    if (effects().some((effect) => effect.isGrave)) {
      opened.close();
      return confirm({ title: `Change the rules of ${user.name}`, text: null, effects: effects(), word: user.name, run });
    }

    try {
      await run(false);
      opened.close();
    } catch (failure) {
      fault = refusal('Nothing was changed.', explain(failure));
      opened.draw();
    }
  };

  const content = (): Child => [
    fault,
    h('p', 'The change takes effect immediately, including for open connections.'),
    may.render(),
    effectList(effects()),
    acts(button('Cancel', { onclick: () => opened.close() }), button('Change the rules', { kind: 'primary', type: 'submit' })),
  ];
  const opened = liveDialog(`Rules of ${user.name}`, () => content, { submit: () => void save() });
  may.look();
}
