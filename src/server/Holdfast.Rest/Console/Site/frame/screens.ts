import type { IconName } from '../view/icons.js';
import type { Right } from '../api/session.js';
import type { MakeScreen } from './page.js';
import { overview } from '../screens/overview/overview.js';

export interface ScreenRow {
  readonly id: IconName;
  readonly title: string;
  /** `g` and then this leads there. */
  readonly letter: string;
  /** The screens that don't come first are loaded after the page (SiteFiles). */
  readonly load: () => Promise<MakeScreen>;
  /** What a user must have to see it, in the API's word and in that of the rules. */
  readonly needs?: readonly [right: Right, rule: string];
  /** Stands a little apart from the one above. */
  readonly begins?: boolean;
}

export const SCREENS: readonly ScreenRow[] = [
  { id: 'overview', title: 'Overview', letter: 'o', load: () => Promise.resolve(overview) },
  { id: 'keys', title: 'Keys', letter: 'k', load: async () => (await import('../screens/keys/keys.js')).keys, needs: ['read', '+@read'] },
  { id: 'search', title: 'Search', letter: 'i', load: async () => (await import('../screens/search/search.js')).search },
  {
    id: 'etcd', title: 'etcd', letter: 'd', needs: ['see', '+info'],
    load: async () => (await import('../screens/etcd/etcd.js')).etcd,
  },
  { id: 'changes', title: 'Changes', letter: 'c', load: async () => (await import('../screens/changes/changes.js')).changes, needs: ['watch', '+@read'] },
  { id: 'commands', title: 'Command line', letter: 't', load: async () => (await import('../screens/commands/commands.js')).commands },
  {
    id: 'channels', title: 'Channels', letter: 'h', needs: ['subscribe', '+@pubsub'],
    load: async () => (await import('../screens/channels/channels.js')).channels,
  },
  {
    id: 'slow', title: 'Performance', letter: 's', needs: ['see', '+info'], begins: true,
    load: async () => (await import('../screens/slow/slow.js')).slow,
  },
  {
    id: 'memory', title: 'Memory', letter: 'm', needs: ['read', '+@read'],
    load: async () => (await import('../screens/memory/memory.js')).memory,
  },
  {
    id: 'clients', title: 'Clients', letter: 'l', needs: ['clients', '+client|list'],
    load: async () => (await import('../screens/clients/clients.js')).clients,
  },
  { id: 'partitions', title: 'Partitions', letter: 'p', load: async () => (await import('../screens/partitions/partitions.js')).partitions, needs: ['see', '+info'], begins: true },
  { id: 'nodes', title: 'Nodes', letter: 'n', load: async () => (await import('../screens/nodes/nodes.js')).nodes, needs: ['see', '+info'] },
  { id: 'backups', title: 'Backups', letter: 'b', load: async () => (await import('../screens/backups/backups.js')).backups, needs: ['backups', '+save'] },
  { id: 'users', title: 'Users', letter: 'u', load: async () => (await import('../screens/users/users.js')).users, needs: ['users', '+@admin'], begins: true },
  { id: 'events', title: 'Events', letter: 'e', load: async () => (await import('../screens/events/events.js')).events, needs: ['see', '+info'] },
];

const loaded = new Map<ScreenRow, MakeScreen>();

/** What makes a screen; null while that is on its way. `arrived` is called then. */
export function makerOf(row: ScreenRow, arrived: () => void): MakeScreen | null {
  const make = loaded.get(row) ?? null;
  if (!make) void load(row).then(arrived, () => undefined);
  return make;
}

/** Loads all screens, so that they are here when the node that has them is gone. */
export function loadScreens(): void {
  for (const row of SCREENS) void load(row).catch(() => undefined);
}

async function load(row: ScreenRow): Promise<void> {
  loaded.set(row, await row.load());
}
