// Whether the cluster is backed up, and the way back to an earlier moment.
import { backUp, readBackups, type BackupsBody } from '../../api/backups.js';
import { Problem } from '../../api/problem.js';
import { refresh } from '../../cluster/live.js';
import type { Page, Screen } from '../../frame/page.js';
import { button, command } from '../../parts/buttons.js';
import { explain, refusal, unread } from '../../parts/failures.js';
import { blank, bones, head } from '../../parts/panels.js';
import { h, type Child } from '../../view/elements.js';
import { bytes, plural } from '../../view/text.js';
import { momentPanels, rangesOf, type Moments } from './moments.js';
import { askToRestore } from './restore.js';
import { schedulePanel } from './schedule.js';
import { standing } from './standing.js';
import { unfinishedPanel } from './unfinished.js';
import { isRunning, run, showWork } from './work.js';

/** The list is read from where the backups are. How they stand comes with the cluster, and is newer. */
const REFRESH_MS = 15_000;

export function backups(page: Page): Screen {
  let known: BackupsBody | null = null;
  let failure: unknown = null;

  const read = async (): Promise<void> => {
    try {
      known = await readBackups({ signal: page.end });
      failure = null;
    } catch (thrown) {
      if (page.end.aborted) return;
      failure = thrown;
    }

    page.redraw();
  };
  const changed = (): void => {
    void read();
    void refresh();
  };
  const start = async (): Promise<void> => {
    await run('backup', {
      start: backUp,
      changed: page.redraw,
      tell: ({ pairs, bytes: size }) => [h('b', 'Backed up '), `and verified: ${plural(pairs, 'key')}, ${bytes(size)}.`],
      explain: (why) => ['The backup failed.', `${explain(why)} Earlier backups are not affected.`],
    });
    changed();
  };

  const restore = (row: Moments): void => askToRestore(row, () => rangesOf(page.cluster, known, row.cluster), page.redraw);

  const body = (): Child => {
    if (isWithoutPlace(failure)) return h('section.panel', noPlace(page));
    if (!known && failure === null) return h('section.panel', bones(6));
    return [
      showWork('backup', page.redraw), showWork('restore', page.redraw),
      unfinishedPanel(page.cluster, page.redraw, changed),
      standing(page.cluster, known),
      known && failure !== null && refusal('The list of backups could not be refreshed.', explain(failure)),
      known ? [momentPanels(page.cluster, known, restore), schedulePanel(page, known.schedule, changed)]
      : h('section.panel', unread('The list of backups could not be loaded', failure, () => void read())),
    ];
  };

  page.every(REFRESH_MS, () => void read());
  void read();
  return {
    render: () => h('div.page', head('Backups',
      'Backups are copies of all keys, stored outside the cluster. Use them to restore the data of an earlier point in time.',
      known && !isWithoutPlace(failure) && button('Back up now', { kind: 'primary', mark: 'backups', disabled: isRunning('backup'), 'aria-busy': isRunning('backup') && 'true', onclick: () => void start() })), body()),
  };
}

const isWithoutPlace = (failure: unknown): boolean => failure instanceof Problem && failure.status === 404;

/** Others may have a place: then only the node that this page asks has none. */
const noPlace = ({ cluster }: Page): HTMLElement => blank('backups', cluster.about.backup
  ? 'The node serving this page has no backup location'
  : 'This cluster is not backed up',
  'Restart the nodes one at a time with the same `--backups` location: a folder that all of them can access, or an S3-compatible store. '
    + 'Backups then run automatically.',
  command('holdfast server --backups /mnt/backups …'), command('holdfast server --backups s3://my-bucket/holdfast …'));
