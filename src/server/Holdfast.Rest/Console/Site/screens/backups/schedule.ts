// When backups are taken, for the whole cluster.
import { changeSchedule, type Schedule } from '../../api/backups.js';
import type { Page } from '../../frame/page.js';
import { locked, may } from '../../frame/rights.js';
import { button } from '../../parts/buttons.js';
import { acts, liveDialog } from '../../parts/dialogs.js';
import { attempt, explain, inset, refusal } from '../../parts/failures.js';
import { field, plainInput } from '../../parts/fields.js';
import { panel } from '../../parts/panels.js';
import { toast } from '../../parts/toasts.js';
import { h, type Child } from '../../view/elements.js';
import { durationMs, readable, typedTime } from './times.js';

type Time = 'every' | 'copy_every' | 'keep';

const MINUTE_MS = 60_000;
const FIELDS: readonly (readonly [id: Time, title: string, hint: string, leastMs: number])[] = [
  ['every', 'Back up changes every', 'If the whole cluster is lost, you lose roughly the writes of the last interval', 1000],
  ['copy_every', 'Take a full backup every', 'More frequent full backups make restores faster', MINUTE_MS],
  ['keep', 'Keep for', 'How far back in time you can restore', MINUTE_MS],
];

export function schedulePanel(page: Page, schedule: Schedule, changed: () => void): HTMLElement {
  const turn = async (paused: boolean): Promise<void> => {
    await changeSchedule({ paused });
    changed();
  };
  const word = (paused: boolean): string => (paused ? 'Pause the backups' : 'Resume the backups');
  const press = (paused: boolean): void => void attempt(word(paused), async () => {
    await turn(paused);
    toast(paused ? 'Backups are paused' : 'Backups resumed', ['Undo', () => void attempt(word(!paused), () => turn(!paused))]);
  });
  const tools = may(page.session, 'admin') ? [
    schedule.paused ? button('Resume', { mark: 'play', kind: 'small', onclick: () => press(false) }) : button('Pause', { mark: 'pause', kind: 'small', onclick: () => press(true) }),
    button('Change…', { mark: 'edit', kind: 'small', onclick: () => change(schedule, changed) }),
  ] : locked(page.session, 'change the schedule');
  const fact = (name: string, what: string): HTMLElement => h('div', h('dt', name), h('dd.num', what));
  return panel('Schedule', { text: schedule.paused && 'Paused for the whole cluster.', tools }, h('div.in.stack', h('dl.facts',
    fact('Changes',
      `every ${readable(schedule.every)}`), fact('Full backup',
      `every ${readable(schedule.copy_every)}`), fact('Kept for', readable(schedule.keep))), warning(schedule)));
}

function warning({ every, keep }: Readonly<Record<Time, string>>): Child {
  return durationMs(keep) < durationMs(every) && inset('warn',
    `Backups are kept for ${readable(keep)}, but changes are backed up only every ${readable(every)}. `
    + 'You can then restore little more than the latest backup, which may already contain a mistake.');
}

function change(schedule: Schedule, changed: () => void): void {
  const texts: Record<Time, string> = { every: readable(schedule.every), copy_every: readable(schedule.copy_every), keep: readable(schedule.keep) };
  let fault: Child = null;
  let isTried = false;

  const save = async (): Promise<void> => {
    isTried = true;
    fault = null;
    const times = FIELDS.map(([id, , , least]) => [id, typedTime(texts[id], least)] as const);
    if (times.every(([, time]) => time !== null)) {
      try {
        await changeSchedule(Object.fromEntries(times) as Record<Time, string>);
        opened.close();
        toast('Schedule updated');
        return changed();
      } catch (failure) {
        fault = refusal('Nothing was changed.', explain(failure));
      }
    }

    opened.draw();
  };
  const type = (id: Time) => (text: string): void => {
    texts[id] = text;
    opened.draw();
  };
  const content = (): Child => [
    fault,
    FIELDS.map(([id, title, hint, least]) => field(title,
      plainInput(`schedule-${id}`, texts[id], type(id), { autofocus: id === 'every' }), {
      hint, fault: isTried && typedTime(texts[id], least) === null
        ? `Enter a duration of at least ${least === MINUTE_MS ? '1m' : '1s'}, such as 30s, 12h or 14d.`
        : null,
    })),
    warning(texts),
    acts(button('Cancel', { onclick: () => opened.close() }), button('Change the schedule', { kind: 'primary', type: 'submit' })),
  ];
  const opened = liveDialog('Backup schedule', () => content, { submit: () => void save() });
}
