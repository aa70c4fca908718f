// Which moments can be restored: from each copy of all keys on, until the next one.
import type { BackupsBody, Copy, Point } from '../../api/backups.js';
import { keyOf } from '../../api/key.js';
import type { Cluster } from '../../cluster/cluster.js';
import { button } from '../../parts/buttons.js';
import { brief } from '../../parts/keynames.js';
import { ACTIONS, badge, blank, panel, table, type Column } from '../../parts/panels.js';
import { h, type Child } from '../../view/elements.js';
import { bytes, clock, num } from '../../view/text.js';
import { deletedAfter } from './selection.js';
import { isRunning } from './work.js';

/** A range of time that can be restored, or one named point. */
export interface Moments {
  readonly point?: Point;
  readonly cluster: string;
  readonly isOwn: boolean;
  readonly from: Date;
  readonly until: Date;
}

const COLUMNS: readonly Column[] = ['Restorable from', 'Until', ['Keys', 'r desk'], ['Size', 'r desk'], ['Verified', 'desk'], ACTIONS];
const POINT_COLUMNS: readonly Column[] = ['Just before', 'Time', ['Keys', 'r desk'], ACTIONS];

type Range = Moments & { readonly copy: Copy };
type Restore = (moments: Moments) => void;

/** The ranges of one cluster's backups, the newest first. */
export function rangesOf({ about: { id, backup } }: Cluster, known: BackupsBody | null, source: string): readonly Range[] {
  const isOwn = source === id;
  return (known?.clusters.find((one) => one.id === source)?.backups ?? []).map((copy, at) => {
    // While nothing changes nothing is written, and yet later moments can be restored.
    const times = [copy.from, copy.until, isOwn && at === 0 ? backup?.until : null];
    const until = new Date(Math.max(...times.flatMap((time) => (time ? [new Date(time).getTime()] : []))));
    return { copy, cluster: source, isOwn, from: new Date(copy.from), until };
  });
}

export function momentPanels(cluster: Cluster, known: BackupsBody, restore: Restore): Child {
  const { id } = cluster.about;
  const { clusters } = known;
  const own = rangesOf(cluster, known, id ?? '');
  const points = clusters.find((one) => one.id === id)?.points ?? [];
  const missing = clusters.find((one) => one.id === id)?.missing_points ?? [];
  return [
    panel('Available backups',
      {}, own.length > 0 ? rows(own, restore) : blank('wait', 'Nothing yet', 'The first full backup appears here when it is complete.')),
    points.length > 0 && panel('Restore points', {}, pointRows(id ?? '', true, points, restore)),
    missing.length > 0 && panel('Missing restore points', { text: 'The backups have a gap there, so these points can’t be restored.' },
      h('div.in.stack', missing.map(({ name }) => h('div', h('code', name))))),
    clusters.filter((one) => one.id !== id && one.backups.length > 0).map((one) => [
      panel('Backups of another cluster', { text: h('code', one.id) }, rows(rangesOf(cluster, known, one.id), restore)),
      one.points && one.points.length > 0
        && panel('Restore points of the other cluster', { text: h('code', one.id) }, pointRows(one.id, false, one.points, restore)),
    ]),
  ];
}

const rows = (moments: readonly Range[], restore: Restore): HTMLElement => table(COLUMNS, moments.map((one) => {
  const { copy, from, until } = one;
  return h('tr', { key: copy.id },
    h('td.num', clock(from)), h('td.num', clock(until)),
    h('td.r.desk', num(copy.pairs)), h('td.r.desk', bytes(copy.bytes)),
    h('td.desk', copy.checked ? badge('whole', 'ok', 'ok') : h('span.dim', 'not yet')),
    h('td.r', button('Restore…', { kind: 'small', 'data-row': true, 'aria-label': `Restore… until ${clock(until)}`, disabled: isRunning('restore'), onclick: () => restore(one) })));
}));

const pointRows = (cluster: string, isOwn: boolean, points: readonly Point[], restore: Restore): HTMLElement =>
  table(POINT_COLUMNS, points.map((point) => {
    const time = new Date(point.time);
    const onclick = (): void => restore({ point, cluster, isOwn, from: time, until: time });
    return h('tr', { key: point.name },
      h('td', causeOf(point)), h('td.num', clock(time), !point.exact && h('span.dim', ' (latest writes missing)')),
      h('td.r.desk', point.keys === null ? '–' : num(point.keys)),
      h('td.r', button(
        'Restore…', { kind: 'small', 'data-row': true, 'aria-label': `Restore… ${point.name}`, disabled: isRunning('restore'), onclick })));
  }));

function causeOf(point: Point): Child {
  const { cause, scope } = point;
  if (cause === 'clear') {
    const { database, prefix } = deletedAfter(point);
    return ['Deletion of ', prefix ? h('code', brief(keyOf(prefix))) : 'all keys', database ? ` in database ${database}` : null];
  }

  return cause === 'restore' ? 'A restore' : `${cause.toUpperCase()}${scope && ` of database ${scope}`}`;
}
