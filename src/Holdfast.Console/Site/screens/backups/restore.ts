// Brings keys of an earlier moment into this cluster, beside the present ones or in their place.
import { restore, type Restored, type Wish } from '../../api/backups.js';
import { keyOf } from '../../api/key.js';
import { Problem } from '../../api/problem.js';
import type { Page } from '../../frame/page.js';
import { button, choice, go } from '../../parts/buttons.js';
import { acts, dialog, liveDialog, typed } from '../../parts/dialogs.js';
import { explain } from '../../parts/failures.js';
import { field, plainInput } from '../../parts/fields.js';
import { brief, keysLink } from '../../parts/keynames.js';
import { h, type Child } from '../../view/elements.js';
import { clock, num, plural } from '../../view/text.js';
import type { Moments } from './moments.js';
import { fromField, toField } from './times.js';
import { forget, isRunning, run, showWork } from './work.js';

const BESIDE = 'restored/';
/** Typed where all keys are deleted, which have no prefix. */
const ALL = 'all keys';
/** Refusals that come before anything is changed. */
const BEFORE = ['already-exists', 'bad-request', 'damaged-backup', 'forbidden', 'not-found'];

export function askToRestore(page: Page, moments: Moments, changed: () => void): void {
  const { cluster, point, isOwn, isNewest, from, until } = moments;
  let mode: 'newest' | 'time' = 'newest';
  let time = toField(until);
  let prefix = '';
  let into = page.cluster.isEmpty ? '' : BESIDE;
  let replaces = false;
  let withUsers = false;
  let fault: string | null = null;
  let isDone = false;

  const redraw = (): void => {
    opened.draw();
    changed();
  };
  const start = async (wish: Wish): Promise<void> => {
    isDone = await run('restore', {
      start: (following) => restore(wish, following),
      changed: redraw,
      tell: (result) => tell(result, wish, isOwn),
      explain: tellFailure,
    });
    opened.draw();
  };
  const preview = (wish: Wish): Promise<boolean> => run('preview', {
    start: async (following) => {
      const expected = await restore(wish, following, { isDryRun: true });
      // Newer backups may be written while the question is open.
      confirm(wish.into + wish.prefix, expected, () => void start(wish.point || wish.at ? wish : { ...wish, at: expected.time }));
    },
    changed: redraw,
    tell: () => null,
    explain: (failure) => ['Nothing was restored.', explain(failure)],
  });
  const submit = (): void => {
    if (isRunning('restore') || isRunning('preview') || isDone) return;
    const at = mode === 'time' ? fromField(time, from, until) : isNewest ? null : until;
    fault = mode === 'time' && at === null ? `Enter a time between ${clock(from)} and ${clock(until)}.` : null;
    opened.draw();
    if (fault !== null) return;
    const moment = point ? { point: point.name } : at && { at: at.toISOString() };
    const wish: Wish = { cluster, ...moment, prefix, into, replace: replaces, users: withUsers };
    forget('restore');
    forget('preview');
    if (!replaces) return void start(wish);
    void preview(wish).then((isShown) => {
      if (isShown) forget('preview');
      opened.draw();
    });
  };

  const form = (): Child => [
    showWork('restore'), showWork('preview'),
    point ? h('p', 'Restore point ', h('code', point.name)) :
    choice('Point in time',
      [['newest', `Latest, ${clock(until)}`], ['time', 'Another time']], mode, (next) => { mode = next; opened.draw(); }),
    mode === 'time' && field('Time', h('input', {
      id: 'restore-time', type: 'datetime-local', step: 1, value: time, oninput: (event: Event) => { time = (event.target as HTMLInputElement).value; },
    }), { hint: `Between ${clock(from)} and ${clock(until)}, in this browser’s time zone`, fault }),
    field('Only keys with prefix',
      plainInput('restore-prefix', prefix, (text) => { prefix = text; opened.draw(); }, { placeholder: 'all keys', autofocus: true })),
    field('Add this prefix to each key',
      plainInput('restore-into', into, (text) => { into = text; opened.draw(); }, { placeholder: 'nothing' }),
      { hint: into ? [h('code', `${prefix}a`), ' is restored as ',
        h('code', `${into}${prefix}a`), '; the current ', h('code', `${prefix}a`), ' is not changed']
        : 'Keys are restored under their original names' }),
    h('div',
      check('restore-replace', 'Replace', replaces, (next) => { replaces = next; opened.draw(); },
        ['First delete ', into + prefix ? ['all keys with the prefix ', h('code', into + prefix)] : 'all keys of this cluster']),
      check('restore-users', 'Restore the users, too', withUsers, (next) => { withUsers = next; },
        'Includes the users’ rules and secrets. Users have to log in again')),
    acts(button('Cancel', { onclick: () => opened.close() }), button(replaces ? 'Restore…' : 'Restore', { kind: 'primary', type: 'submit' })),
  ];
  const content = (): Child => (isRunning('restore') ? [showWork('restore'), acts(button('Continue in the background',
    { onclick: () => opened.close() }))]
    : !isDone ? form()
    : [showWork('restore'), acts(go('Show the keys', keysLink({ prefix: keyOf(into + prefix) }), { onclick: () => opened.close() }), button('Close', { kind: 'primary', onclick: () => opened.close() }))]);

  forget('restore');
  forget('preview');
  const opened = liveDialog(isOwn ? 'Restore' : 'Restore from another cluster', () => content, {
    submit,
    closed: () => {
      // What came of it was read here; else it is on the page.
      if (!isRunning('restore')) forget('restore');
      changed();
    },
  });
}

const check = (id: string, label: string, checked: boolean, choose: (next: boolean) => void, hint: Child): HTMLElement => h('div.radio',
  h('input', { id, type: 'checkbox', checked, 'aria-describedby': `${id}-about`, onchange: (event: Event) => choose((event.target as HTMLInputElement).checked) }),
  h('label', { for: id }, label), h('span', { id: `${id}-about` }, hint));

function confirm(place: string, { time, keys, deleted, keyspaces }: Restored, done: () => void): void {
  dialog('Replace these keys?', (close) => [
    h('p', place ? ['All keys with the prefix ', h('code', brief(keyOf(place))), ' are deleted'] : 'All keys of this cluster are deleted',
      ' before the restored ones are written.'),
    h('p', h('b', `${plural(deleted, 'key')} will be deleted and ${plural(keys, 'key')} restored`), `, as of ${clock(new Date(time))}.`),
    keyspaces && h('p', h('b', `These etcd keyspaces are replaced, too: ${keyspaces.join(', ')}.`)),
    typed(place || ALL, 'Delete and restore', done, close),
  ]);
}

function tell(
  { cluster, time, keys, deleted, evicted, users, exact, undo_point, undo_problem }: Restored, { prefix, into }: Wish, isOwn: boolean,
): Child {
  const place = into + prefix;
  return [
    h('b', 'Restored '), `the data of ${isOwn ? 'this cluster' : `cluster ${cluster}`} as of ${clock(new Date(time))}`,
    users > 0 && `, with ${plural(users, 'user')}`, ': ',
    `${plural(keys, 'key')} restored, ${num(deleted)} deleted. `,
    evicted !== undefined && `The cluster reached its memory limit and evicted ${plural(evicted, 'key')}. `,
    keys > 0 && place && ['The restored keys have the prefix ', h('code', brief(keyOf(place))), '. '],
    !exact && 'Some writes after that time are missing from the backup. ',
    undo_point && ['The previous state was saved as restore point ', h('code', undo_point), '.'],
    undo_problem && `The previous state could not be saved: ${undo_problem}`,
  ];
}

function tellFailure(failure: unknown): readonly [title: string, text: string] {
  const code = failure instanceof Problem ? failure.code : '';
  if (code === 'already-exists') return ['Nothing was restored.',
    'Keys already exist at the destination. Choose a different prefix, or replace the existing keys.'];
  return BEFORE.includes(code) ? ['Nothing was restored.', explain(failure)]
    : ['The restore failed.', `${explain(failure)} Some keys may already have been restored. Run the restore again with “Replace”.`];
}
