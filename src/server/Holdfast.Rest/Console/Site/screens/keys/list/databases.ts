// The database selector.
import { DATABASE_COUNT, inDatabase } from '../../../api/databases.js';
import { readDatabaseSizes } from '../../../api/elements.js';
import type { Page } from '../../../frame/page.js';
import { keysLink } from '../../../parts/keynames.js';
import { h, type Child } from '../../../view/elements.js';
import { plural } from '../../../view/text.js';
import { maySelect } from '../rights.js';

const REFRESH_MS = 10_000;

export class Databases {
  /** The number of keys in each database that has any; null until that is known. */
  sizes: ReadonlyMap<number, number> | null = null;

  constructor(private readonly page: Page) {
    page.every(REFRESH_MS, () => void this.refresh());
    void this.refresh();
  }

  /** Whether any database but the first has keys. */
  get hasOthers(): boolean {
    return [...this.sizes ?? []].some(([database, keys]) => database !== 0 && keys > 0);
  }

  async refresh(): Promise<void> {
    // The selector works without the numbers, and the list of keys reports failures.
    this.sizes = await readDatabaseSizes(this.page.end).catch(() => null);
    this.page.redraw();
  }

  render(current: number): Child {
    const numbers = maySelect(this.page.session) ? Array.from({ length: DATABASE_COUNT }, (_, at) => at) : [...new Set([0, current])];
    const onchange = (event: Event): void => {
      location.hash = keysLink({ prefix: inDatabase(Number((event.target as HTMLSelectElement).value)) });
    };
    const option = (database: number): HTMLElement => {
      const keys = this.sizes?.get(database);
      return h('option', { value: database }, `Database ${database}${keys ? ` (${plural(keys, 'key')})` : ''}`);
    };
    return numbers.length > 1 && h('select', { 'aria-label': 'Database', value: current, onchange }, numbers.map(option));
  }
}
