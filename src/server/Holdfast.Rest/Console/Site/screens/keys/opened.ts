// The keys that were opened last in this browser. The cluster doesn't know.
import type { Key } from '../../api/key.js';
import type { Cluster } from '../../cluster/cluster.js';
import type { Format } from './formats/format.js';

export interface Opened {
  readonly key: Key;
  readonly format: Format;
}

const MOST = 8;

const place = (cluster: Cluster): string => `holdfast.opened.${cluster.about.id ?? ''}`;

export function openedLately(cluster: Cluster): readonly Opened[] {
  try {
    const kept: unknown = JSON.parse(localStorage.getItem(place(cluster)) ?? '[]');
    return Array.isArray(kept) ? (kept as readonly Partial<Opened>[]).filter((one): one is Opened => typeof one?.key === 'string' && typeof one.format === 'string') : [];
  } catch {
    return [];
  }
}

export function rememberOpened(cluster: Cluster, opened: Opened): void {
  keep(cluster, [opened, ...openedLately(cluster).filter((one) => one.key !== opened.key)].slice(0, MOST));
}

export function forgetOpened(cluster: Cluster, key: Key): void {
  keep(cluster, openedLately(cluster).filter((one) => one.key !== key));
}

function keep(cluster: Cluster, opened: readonly Opened[]): void {
  try {
    localStorage.setItem(place(cluster), JSON.stringify(opened));
  } catch {
    // A browser that keeps nothing shows nothing here.
  }
}
