// Restores keys of an earlier time: the missing ones, or all in place of the present ones.
import { restore, type Wish } from '../../api/backups.js';
import { inDatabase } from '../../api/databases.js';
import { keyOf } from '../../api/key.js';
import { button, go } from '../../parts/buttons.js';
import { acts, liveDialog } from '../../parts/dialogs.js';
import { explain } from '../../parts/failures.js';
import { field, plainInput } from '../../parts/fields.js';
import { keysLink } from '../../parts/keynames.js';
import { h, type Child } from '../../view/elements.js';
import type { Moments } from './moments.js';
import { describeFailure, describeResult } from './outcome.js';
import { confirmRestore } from './preview.js';
import { ALL_KEYS, deletedAfter, describe, selectionFields, type Selection } from './selection.js';
import { When } from './when.js';
import { forget, isRunning, run, showWork } from './work.js';

/** The range of times grows while the dialog is open. */
const REDRAW_MS = 1000;

/** `ranges` returns the times of the row's cluster that can be restored now. */
export function askToRestore(row: Moments, ranges: () => readonly Moments[], changed: () => void): void {
  const { cluster, point, isOwn } = row;
  const when = new When(row, ranges, () => opened.draw());
  let selection = point ? deletedAfter(point) : ALL_KEYS;
  let into = '';
  let replaces = false;
  let withUsers = false;
  let isDone = false;
  let isClosed = false;

  const redraw = (): void => {
    opened.draw();
    changed();
  };
  const start = async (wish: Wish): Promise<void> => {
    isDone = await run('restore', {
      start: (following) => restore(wish, following),
      changed: redraw,
      tell: (result) => describeResult(result, isOwn),
      explain: describeFailure,
    });
    opened.draw();
  };
  const preview = (wish: Wish & Selection): Promise<boolean> => run('preview', {
    start: async (following) => {
      const expected = await restore(wish, following, { isDryRun: true });
      if (isClosed) return;
      when.pin(expected.time);
      confirmRestore(wish, expected, () => void start(wish.at?.startsWith('-') ? { ...wish, at: expected.time } : wish));
    },
    changed: redraw,
    tell: () => null,
    explain: (failure) => ['Nothing was restored.', explain(failure)],
  });
  const submit = async (): Promise<void> => {
    if (isRunning('restore') || isRunning('preview') || isDone) return;
    const moment = when.read();
    forget('restore');
    forget('preview');
    const wish = { cluster, ...moment, ...selection, into, missing: !replaces, replace: replaces, users: withUsers };
    if (moment && await preview(wish)) forget('preview');
    opened.draw();
  };

  const form = (): Child => {
    const example = `${selection.prefix}a`;
    const mode = (value: boolean): (() => void) => () => { replaces = value; opened.draw(); };
    return [
      showWork('restore'), showWork('preview'), when.render(),
      h('div.drawn', { key: 'keys' },
        selectionFields(selection, (next) => { selection = next; opened.draw(); }),
        field('Add this prefix to each key',
          plainInput('restore-into', into, (text) => { into = text; opened.draw(); }, { placeholder: 'nothing' }),
          { hint: into !== '' && [h('code', example), ' is restored as ', h('code', into + example)] })),
      h('div', { key: 'options' },
        option('radio', 'restore-missing', 'Restore missing keys', !replaces, mode(false), 'Keys that exist now stay as they are'),
        option('radio', 'restore-replace', 'Replace', replaces, mode(true), ['Discards later writes to ', describe(selection, into)]),
        option('checkbox', 'restore-users', 'Restore the users, too', withUsers, (next) => { withUsers = next; },
          'Includes the users’ rules and secrets. Users have to log in again')),
      acts(button('Cancel', { onclick: () => opened.close() }), button('Preview…', { kind: 'primary', type: 'submit' })),
    ];
  };
  const content = (): Child => {
    const onclick = (): void => opened.close();
    if (isRunning('restore')) return [showWork('restore'), acts(button('Continue in the background', { onclick }))];
    if (!isDone) return form();
    const restored = keysLink({ prefix: inDatabase(selection.database ?? 0, keyOf(into + selection.prefix)) });
    return [showWork('restore'), acts(go('Show the keys', restored, { onclick }), button('Close', { kind: 'primary', onclick }))];
  };

  forget('restore');
  forget('preview');
  const timer = setInterval(() => opened.draw(), REDRAW_MS);
  const opened = liveDialog(isOwn ? 'Restore' : 'Restore from another cluster', () => content, {
    submit: () => void submit(),
    closed: () => {
      isClosed = true;
      clearInterval(timer);
      // The result was shown here. That of a running restore appears on the page.
      if (!isRunning('restore')) forget('restore');
      changed();
    },
  });
}

function option(
  type: 'radio' | 'checkbox', id: string, label: string, checked: boolean, choose: (next: boolean) => void, hint: Child,
): HTMLElement {
  const onchange = (event: Event): void => choose((event.target as HTMLInputElement).checked);
  return h('div.radio', h('input', { id, type, name: `restore-${type}`, checked, 'aria-describedby': `${id}-about`, onchange }),
    h('label', { for: id }, label), h('span', { id: `${id}-about` }, hint));
}
