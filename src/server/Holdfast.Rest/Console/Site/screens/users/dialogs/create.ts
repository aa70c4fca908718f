import { NoAnswer, Problem } from '../../../api/problem.js';
import { addUser, type Role } from '../../../api/users.js';
import { button, choice } from '../../../parts/buttons.js';
import { acts, liveDialog, type Live } from '../../../parts/dialogs.js';
import { explain, refusal } from '../../../parts/failures.js';
import { field, plainInput } from '../../../parts/fields.js';
import { passwordFault, passwordField } from '../../../parts/password.js';
import { toast } from '../../../parts/toasts.js';
import { type Child } from '../../../view/elements.js';
import { lifetimes } from './lifetimes.js';
import { rights } from './rights.js';
import { showSecret } from './secret.js';

type Kind = 'program' | 'person';

/** While the name isn't typed yet, the rules are shown for this one, which nobody has. */
const NOBODY = '…';

/** Asks for a new user. `made` is called once there is one and its secret was seen. */
export function createUser({ role, kind: first = 'program', made }: { role: Role; kind?: Kind; made: () => void }): void {
  let kind = first;
  let name = '';
  let ttl = '';
  let password = '';
  let fault: Child = null;
  let nameFault: string | null = null;
  let weak: string | null = null;
  let isDone = false;
  let opened: Live;

  const may = rights({ start: { role, prefixes: [], rules: [] }, name: () => name || NOBODY, isNew: true, redraw: () => opened.draw() });

  const create = async (): Promise<void> => {
    nameFault = name ? null : 'Enter a name.';
    weak = kind === 'person' ? passwordFault(password) : null;
    fault = null;
    if (!nameFault && !weak && may.mistake === null) await send();
    opened.draw();
  };

  async function send(): Promise<void> {
    const login = kind === 'person' ? { password, no_secret: true } : { secret: { name: 'main', ...(ttl && { ttl }) } };
    try {
      const { secret } = await addUser({ name, ...may.change, ...login });
      isDone = true;
      opened.close();
      if (secret) showSecret(name, secret, made);
      else {
        toast(`${name} can log in`);
        made();
      }
    } catch (failure) {
      if (failure instanceof Problem && failure.code === 'already-exists') nameFault = 'A user with this name already exists.';
      else fault = refusal(failure instanceof NoAnswer
        ? 'It is not known whether the user was created.'
        : 'The user was not created.', explain(failure));
    }
  }

  const content = (): Child => [
    fault,
    choice('For', [['program', 'An application'], ['person', 'A person']], kind, (next) => { kind = next; opened.draw(); }),
    field('Name', plainInput('user-name', name, (text) => { name = text.trim(); }, { placeholder: kind === 'program' ? 'billing-worker' : 'ada', autofocus: true }),
      { fault: nameFault, hint: kind === 'program' && 'Use the name of the application, not the name of a person' }),
    may.render(),
    kind === 'program'
      ? field('Secret expires', lifetimes('user-ttl', ttl, (next) => { ttl = next; }))
      : passwordField(password, weak, (next) => { password = next; }),
    acts(button('Cancel', { onclick: () => opened.close() }), button('Create', { kind: 'primary', type: 'submit' })),
  ];

  function open(): void {
    opened = liveDialog('New user', () => content, {
      submit: () => void create(),
      closed: () => { if (!isDone && name) toast('Not created. Your input was kept.', ['Continue', open]); },
    });
  }

  open();
  may.look();
}
