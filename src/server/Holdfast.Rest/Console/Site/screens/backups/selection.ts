// Which keys a restore covers.
import type { Point } from '../../api/backups.js';
import { DATABASE_COUNT } from '../../api/databases.js';
import { field, plainInput } from '../../parts/fields.js';
import { h, type Child } from '../../view/elements.js';

export interface Selection {
  /** Null for all databases. */
  readonly database: number | null;
  readonly prefix: string;
  readonly pattern: string;
}

export const ALL_KEYS: Selection = { database: null, prefix: '', pattern: '' };

/** What was deleted after a restore point. */
export function deletedAfter({ cause, scope }: Point): Selection {
  if (cause === 'flushdb' && /^\d+$/.test(scope)) return { ...ALL_KEYS, database: Number(scope) };
  if (cause !== 'clear' || !scope) return ALL_KEYS;
  // The scope is a stored prefix as text, so the byte FF before a database's number has become U+FFFD.
  const [, database = '0', prefix = scope] = /^\ufffddb(\d+):(.*)$/s.exec(scope) ?? [];
  return { ...ALL_KEYS, database: Number(database), prefix };
}

/** The keys of a selection after `into` was added to their names. */
export function describe({ database, prefix, pattern }: Selection, into = ''): Child {
  return [
    into + prefix || pattern ? 'the keys' : 'all keys',
    into + prefix !== '' && [' with the prefix ', h('code', into + prefix)],
    pattern !== '' && [' that match ', h('code', into + pattern)],
    database === null ? ' in all databases' : ` in database ${database}`,
  ];
}

export function selectionFields(selection: Selection, change: (next: Selection) => void): Child {
  const { database, prefix, pattern } = selection;
  // A prefix or pattern always applies to one database.
  const filter = (more: Partial<Selection>): void => change({ ...selection, database: database ?? 0, ...more });
  const onchange = (event: Event): void => {
    const { value } = event.target as HTMLSelectElement;
    change(value === '' ? ALL_KEYS : { ...selection, database: Number(value) });
  };
  return [
    field('Database', h('select', { id: 'restore-database', value: database ?? '', onchange },
      h('option', { value: '' }, 'All databases'),
      Array.from({ length: DATABASE_COUNT }, (_, number) => h('option', { value: number }, `Database ${number}`)))),
    h('div.two',
      field('Only keys with prefix',
        plainInput('restore-prefix', prefix, (text) => filter({ prefix: text }), { placeholder: 'any', autofocus: true })),
      field('Only keys that match',
        plainInput('restore-pattern', pattern, (text) => filter({ pattern: text }), { placeholder: 'any, or user:*:cart' }))),
  ];
}
