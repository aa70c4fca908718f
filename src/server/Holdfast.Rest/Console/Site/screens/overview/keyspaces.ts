import type { KeyspaceBody } from '../../api/etcd.js';
import { link } from '../../frame/page.js';
import { panel, table, type Column } from '../../parts/panels.js';
import { type Child, h } from '../../view/elements.js';
import { bytes, num } from '../../view/text.js';

const COLUMNS: readonly Column[] = [
  'Name', ['Partition', 'r desk'], ['Revision', 'r desk'], ['Compacted', 'r desk'],
  ['Keys', 'r'], ['Versions', 'r desk'], ['Leases', 'r'], ['Size', 'r'],
];

/** Nothing on a cluster that has no etcd keyspaces. */
export const keyspacesPanel = (keyspaces: readonly KeyspaceBody[]): Child =>
  keyspaces.length > 0 && panel('etcd keyspaces', {}, table(COLUMNS, keyspaces.map(row)));

const row = (space: KeyspaceBody): HTMLElement => h('tr', { key: `keyspace-${space.name}` },
  h('td', h('a', { href: link('etcd', { keyspace: space.name }) }, space.name)),
  h('td.r.desk', h('a', { href: link('partitions', { p: space.partition }) }, String(space.partition))),
  h('td.r.desk', num(space.revision)),
  h('td.r.desk', num(space.compacted)),
  h('td.r', num(space.keys)),
  h('td.r.desk', num(space.versions)),
  h('td.r', num(space.leases)),
  h('td.r', bytes(space.bytes)));
