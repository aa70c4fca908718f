// Deletions of all keys under a prefix. They go on while one looks at other screens, and end when the page is closed.
import type { Key } from '../../api/key.js';
import { countKeys, deleteAll } from '../../api/keys.js';
import { brief } from '../../parts/keynames.js';
import { toast } from '../../parts/toasts.js';
import { plural } from '../../view/text.js';

export const MOST_COUNTED = 10_000;
const LOOK_MS = 1500;

/** One deletion while it runs, or after it broke off. */
export interface Clearing {
  readonly prefix: Key;
  /** How many keys are left; null when there are more than are counted. */
  readonly left: number | null;
  readonly failure: unknown;
}

const running = new Map<Key, Clearing>();

export const clearingOf = (prefix: Key): Clearing | null => running.get(prefix) ?? null;
export const forgetClearing = (prefix: Key): void => void running.delete(prefix);

/** Deletes them. `left` is how many there are, as in `Clearing`. */
export async function clear(prefix: Key, left: number | null, changed: () => void): Promise<void> {
  const show = (now: Clearing): void => {
    running.set(prefix, now);
    changed();
  };
  show({ prefix, left, failure: null });
  const timer = setInterval(() => void countKeys(prefix, MOST_COUNTED).then(({ keys, complete }) => {
    if (running.get(prefix)?.failure === null) show({ prefix, left: complete ? keys : null, failure: null });
  }, () => undefined), LOOK_MS);
  addEventListener('beforeunload', warn);
  try {
    const deleted = await deleteAll(prefix);
    running.delete(prefix);
    toast(`${plural(deleted, 'key')} under ${brief(prefix)} deleted`);
    changed();
  } catch (failure) {
    show({ prefix, left: null, failure });
  } finally {
    clearInterval(timer);
    removeEventListener('beforeunload', warn);
  }
}

const warn = (event: Event): void => event.preventDefault();
