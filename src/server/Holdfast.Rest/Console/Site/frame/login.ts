// Asks who somebody is: instead of the page at first, and over it later.
import { NoAnswer, Problem } from '../api/problem.js';
import { logIn, type Session } from '../api/session.js';
import { button, choice } from '../parts/buttons.js';
import { acts, dialog, type Dialog } from '../parts/dialogs.js';
import { field } from '../parts/fields.js';
import { h, type Child } from '../view/elements.js';
import { logo } from '../view/icons.js';
import { render } from '../view/render.js';
import { sentence } from '../view/text.js';

type By = 'password' | 'secret';

const SECRET = /^hf_\w+_/;

/** Asks until a user is right. `note` says why, if something went before. */
export function showLogin(note: string | null): Promise<Session> {
  return new Promise((done) => {
    const form = h('form.panel', { 'aria-label': 'Log in' });
    const place = h('div.login', form);
    document.body.append(place);
    ask(form, () => [h('h1', logo(), 'Holdfast'), note && h('p.dim', note)], '', (session) => {
      place.remove();
      done(session);
    });
  });
}

/** Asks over the page, which can be seen and finished later. */
export function loginDialog(text: string, user: string, done: (session: Session) => void, closed: () => void): Dialog {
  const opened = dialog('Log in', () => null, { closed });
  ask(opened.element.querySelector('form')!, () => [h('h2', 'Log in'), h('p', text)], user, done, () => button('Later', { onclick: opened.close }));
  return opened;
}

function ask(form: HTMLElement, top: () => Child, user: string, done: (session: Session) => void, other: () => Child = () => null): void {
  let by: By = 'password';
  let fault: string | null = null;
  let isAsking = false;

  const submit = async (): Promise<void> => {
    if (isAsking) return;
    const given = new FormData(form as HTMLFormElement);
    const text = (name: string): string => String(given.get(name) ?? '');
    isAsking = true;
    draw();
    try {
      done(await logIn(by === 'secret' ? { secret: text('secret').trim() } : { user: text('user').trim(), password: text('password') }));
    } catch (failure) {
      fault = by === 'password' && SECRET.test(text('password')) ? 'This is a secret, not a password. Choose Secret above.' : explain(failure);
    }

    isAsking = false;
    draw();
  };
  const choose = (next: By): void => {
    by = next;
    fault = null;
    draw();
    focus();
  };
  const draw = (): void => render(form, top(),
    choice('Log in with', [['password', 'Password'], ['secret', 'Secret']], by, choose), fields(by, user, fault),
    acts(other(), button('Log in', { kind: 'primary', type: 'submit', disabled: isAsking, 'aria-busy': isAsking && 'true' })));
  const focus = (): void => [...form.querySelectorAll('input')].find((input) => input.value === '')?.focus();

  form.addEventListener('submit', (event) => {
    event.preventDefault();
    void submit();
  });
  draw();
  focus();
}

const fields = (by: By, user: string, fault: string | null): Child => (by === 'secret'
  ? field('Secret', h('input.mono', { key: 'secret', id: 'login-secret', name: 'secret', type: 'password', autocomplete: 'off', required: true }),
    { hint: 'A secret is an API key, the same one that applications use. It starts with hf_', fault })
  : [
    field('User', h('input', { key: 'user', id: 'login-user', name: 'user', value: user, autocomplete: 'username', autocapitalize: 'none', spellcheck: 'false', required: true })),
    field('Password', h('input', { key: 'password', id: 'login-password', name: 'password', type: 'password', autocomplete: 'current-password', required: true }), { fault }),
  ]);

function explain(failure: unknown): string {
  if (failure instanceof NoAnswer) return 'No node responded. Try again shortly.';
  if (failure instanceof Problem && failure.code === 'login-required') return 'Wrong user or password. Both are case-sensitive.';
  return failure instanceof Problem ? sentence(failure.detail) : String(failure);
}
