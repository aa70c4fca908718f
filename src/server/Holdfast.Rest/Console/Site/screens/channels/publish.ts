import { publish } from '../../api/channels.js';
import type { Page } from '../../frame/page.js';
import { locked, may } from '../../frame/rights.js';
import { button } from '../../parts/buttons.js';
import { explain, isUnsure, refusal } from '../../parts/failures.js';
import { AS_TYPED, field } from '../../parts/fields.js';
import { panel } from '../../parts/panels.js';
import { h, type Child } from '../../view/elements.js';
import { clock, plural } from '../../view/text.js';

/** Returns the function that draws the form. */
export function publishForm(page: Page): () => Child {
  let isSending = false;
  let result = '';
  let failure: unknown = null;

  const submit = async (event: SubmitEvent): Promise<void> => {
    event.preventDefault();
    if (isSending) return;
    const form = new FormData(event.target as HTMLFormElement);
    [isSending, result, failure] = [true, '', null];
    page.redraw();
    try {
      const receivers = await publish(form.has('shard'), String(form.get('channel')), String(form.get('message')));
      result = `Sent to ${plural(receivers, 'subscriber')} at ${clock(new Date())}`;
    } catch (thrown) {
      failure = thrown;
    }

    isSending = false;
    page.redraw();
  };
  const onkeydown = (event: KeyboardEvent): void => {
    if (event.key === 'Enter' && (event.ctrlKey || event.metaKey)) (event.currentTarget as HTMLFormElement).requestSubmit();
  };

  return () => panel('Publish', {}, may(page.session, 'publish')
    ? h('form.in.publish', { onsubmit: submit, onkeydown },
      field('Channel', h('input.mono', { ...AS_TYPED, id: 'publish-channel', name: 'channel', required: true })),
      field('Message', h('textarea.mono', { ...AS_TYPED, id: 'publish-message', name: 'message', rows: 2 })),
      h('div.row', button('Publish', { type: 'submit', 'aria-busy': isSending && 'true' }),
        h('label.check', h('input', { type: 'checkbox', name: 'shard' }), 'Sharded'),
        h('span.push.dim', { role: 'status' }, result)),
      failure !== null && refusal(isUnsure(failure) ? 'The message may have been sent.' : 'Not sent.', explain(failure)))
    : h('div.in', locked(page.session, 'publish')));
}
