import { button } from '../../../parts/buttons.js';
import { acts, dialog } from '../../../parts/dialogs.js';
import { copy } from '../../../parts/toasts.js';
import { h } from '../../../view/elements.js';
import { rich } from '../../../view/text.js';

/** Shows a secret, this once. Only the button closes it: a slip of the hand would lose it. */
export function showSecret(user: string, secret: string, closed: () => void = () => undefined): void {
  const { element } = dialog(`Secret of ${user}`, (close) => [
    h('p', h('b', 'The secret is shown only once. '),
      'The cluster stores only a hash of it. If you lose the secret, create a new one.'),
    h('textarea.secret', { 'aria-label': 'Secret', readonly: true, rows: 3, value: secret, onfocus: (event: Event) => (event.target as HTMLTextAreaElement).select() }),
    h('p', rich(`The same secret works over HTTP (\`Authorization: Bearer …\`), `
      + `in Redis clients (\`AUTH ${user} …\`), in \`holdfast\` (\`HOLDFAST_SECRET=…\`) and for logging in to this console.`)),
    acts(button('Copy', { mark: 'copy', kind: 'primary', autofocus: true, onclick: () => void copy(secret, 'Secret') }), button('I have stored it', { onclick: close })),
  ], { closed });
  element.addEventListener('cancel', (event) => event.preventDefault());
}
