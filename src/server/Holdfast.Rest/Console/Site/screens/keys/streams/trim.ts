import { NEWEST, trim } from '../../../api/entries.js';
import { button, choice } from '../../../parts/buttons.js';
import { acts, liveDialog, type Live } from '../../../parts/dialogs.js';
import { attempt, inset } from '../../../parts/failures.js';
import { field, plainInput } from '../../../parts/fields.js';
import { brief } from '../../../parts/keynames.js';
import { toast } from '../../../parts/toasts.js';
import { h, type Child } from '../../../view/elements.js';
import { clock, num, plural } from '../../../view/text.js';
import { spelled } from './cells.js';
import { ID_OR_TIME, timeOf, typedId } from './ids.js';
import type { OpenStream } from './open.js';

type By = 'MAXLEN' | 'MINID';

const WAYS: readonly (readonly [By, string])[] = [['MAXLEN', 'By number'], ['MINID', 'By ID or time']];
const MOST_NAMED = 3;

/** Deletes a stream's oldest entries. Nothing is filled in, so no click alone does that. */
export function askToTrim(stream: OpenStream): void {
  const typed: Record<By, string> = { MAXLEN: '', MINID: '' };
  let by: By = 'MAXLEN';
  let isBusy = false;

  async function carryOut(threshold: string): Promise<void> {
    isBusy = true;
    live.draw();
    const isDone = await attempt('Trimming', async () => toast(`Deleted ${plural(await trim(stream.of, by, threshold), 'entry', 'entries')}`));
    isBusy = false;
    stream.goTo(NEWEST);
    if (isDone) live.close();
    else live.draw();
  }

  const content = ({ draw, close }: Live): Child => {
    const threshold = by === 'MINID' ? typedId(typed[by]) : /^\d{1,15}$/.test(typed[by].trim()) ? String(Number(typed[by])) : null;
    const input = plainInput('trim-to', typed[by], (text) => { typed[by] = text; draw(); }, { autofocus: true, readonly: isBusy });
    return [
      h('p', h('code', brief(stream.of.key)),
        ` has ${plural(stream.length, 'entry', 'entries')}. Trimming deletes the oldest entries, and can’t be undone.`),
      h('div', choice('Trim', WAYS, by, (next) => { by = isBusy ? by : next; draw(); })),
      field(by === 'MAXLEN' ? 'Entries to keep' : 'Keep entries from', input,
        { hint: threshold !== null ? effect(stream, by, threshold) : by === 'MAXLEN' ? 'Enter a number, such as 1000.' : ID_OR_TIME }),
      h('div.drawn', unfinished(stream), isBusy && h('p', { role: 'status' }, 'Trimming. Keep this page open until it is done.')),
      acts(button(isBusy ? 'Close' : 'Cancel', { onclick: close }),
        button('Trim', { kind: 'final', disabled: threshold === null || isBusy, 'aria-busy': isBusy && 'true', onclick: () => void carryOut(threshold!) })),
    ];
  };
  const live = liveDialog('Trim this stream', (opened) => () => content(opened));
}

function effect({ length }: OpenStream, by: By, threshold: string): string {
  if (by === 'MAXLEN') return 'At the current stream length, this deletes '
    + `${plural(Math.max(0, length - Number(threshold)), 'entry', 'entries')}.`;
  const time = timeOf(threshold);
  if (time && time.getTime() > Date.now()) return `${clock(time)} is in the future, so this deletes all current entries.`;
  return `This deletes all entries before ${time ? `${clock(time)} (ID ${threshold})` : `ID ${threshold}`}.`;
}

/** Names the groups that may lose work. */
function unfinished({ groups }: OpenStream): Child {
  const behind = groups.filter(({ lag, pending }) => lag !== 0 || pending > 0);
  return behind.length > 0 && inset('warn', [
    h('b', 'Entries are deleted even if a group hasn’t read or acknowledged them. '),
    behind.slice(0, MOST_NAMED).map(({ name, lag, pending }) => [h('code', spelled(name)),
      ` has ${num(pending)} pending and ${lag === null ? 'an unknown number of' : num(lag)} unread entries. `]),
    behind.length > MOST_NAMED && `Also affected: ${plural(behind.length - MOST_NAMED, 'more group')}.`,
  ]);
}
