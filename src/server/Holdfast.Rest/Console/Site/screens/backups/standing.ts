// Whether the cluster is backed up, until when, whether that was checked, and what is wrong if not.
import type { BackupsBody } from '../../api/backups.js';
import type { Cluster } from '../../cluster/cluster.js';
import { troublesOf } from '../../cluster/troubles.js';
import { state, type Level } from '../../parts/panels.js';
import { h, type Child } from '../../view/elements.js';
import { clock, span } from '../../view/text.js';
import { trouble } from '../overview/troubles.js';
import { rangesOf } from './moments.js';

const FAILING = 'backup-failing';

/** `known` is null while the place can't be read. */
export function standing(cluster: Cluster, known: BackupsBody | null): Child {
  const { backup } = cluster.about;
  // A cluster without a quorum, or whose backups fail, may report no time although there are backups.
  const listed = rangesOf(cluster, known, cluster.about.id ?? '')[0]?.until.toISOString();
  const until = backup?.until ?? listed;
  const [level, text, more] = judge(cluster, known?.schedule.paused ?? false, until !== undefined);
  const none = known && until === undefined ? 'not yet' : 'unknown';
  const moment = (time: string | null | undefined, absent: string): Child =>
    (time ? [clock(new Date(time)), h('span.dim', ` (${ago(time)})`)] : absent);
  return [
    // The way here is of no use here.
    troublesOf(cluster).filter(({ key }) => key.startsWith(FAILING)).map((one) => trouble({ ...one, acts: [] })),
    h('section.panel', { 'aria-label': 'Backup status' }, h('div.in.stack',
      h('div', state(level, h('b', text)), more && h('p.dim', more)),
      h('dl.facts',
        h('div', h('dt', 'Backed up until'), h('dd.num', moment(until, none))),
        h('div', h('dt', 'Last verified'), h('dd.num', moment(backup?.checked, backup?.until ? 'not yet' : none))),
        known && h('div', h('dt', 'Location'), h('dd', h('code', known.place)))))),
  ];
}

function judge(
  { about: { backup }, problems }: Cluster, isPaused: boolean, hasBackup: boolean,
): readonly [level: Level, text: string, more: string | null] {
  if (isPaused) return ['warn', 'Backups are paused', hasBackup
    ? 'New writes are not backed up until you resume backups.'
    : 'There is no backup yet.'];
  if (problems.some(({ code }) => code === FAILING)) return ['warn', 'The cluster is not being backed up', null];
  if (!backup) return ['warn', 'No node is taking backups',
    'Backups run on the leader of the system group, which stores the cluster’s metadata. '
    + 'Either that group has no leader, or its leader was started without --backups.'];
  if (backup.gap_since) return ['wait', 'The backups have a gap',
    'Writes came faster than they could be backed up. A new full backup will close the gap.'];
  if (!backup.until) return ['wait', hasBackup ? 'The backups are being checked' : 'The first backup is being taken', null];
  return ['ok', 'The cluster is backed up', backup.checked ? null : 'No backup has been verified yet. Verification runs automatically.'];
}

const ago = (time: string): string => `${span(Date.now() - new Date(time).getTime())} ago`;
