// Completions for the word at the cursor.
import { inDatabase, nameOf } from '../../api/databases.js';
import type { Key } from '../../api/key.js';
import { listKeys } from '../../api/keys.js';
import { typeName } from '../keys/types.js';
import { commandOf, nextOf, type Commands } from './syntax.js';
import { keyword, split, written } from './words.js';

export interface Suggestion {
  readonly text: string;
  readonly about: string;
  /** A prefix of keys, after which typing continues. */
  readonly isPartial?: boolean;
}

export interface Place {
  /** Where the word at the cursor starts. */
  readonly start: number;
  readonly typed: Key;
  readonly words: readonly Suggestion[];
  readonly takesKey: boolean;
}

const MAX_KEYS = 30;

export function placeOf(commands: Commands, textToCursor: string): Place {
  const { words } = split(textToCursor);
  const current = words.at(-1)?.end === textToCursor.length ? words.at(-1) : undefined;
  const before = words.slice(0, current ? -1 : undefined).map((word) => word.bytes);
  const typed = current?.bytes ?? '' as Key;
  const place = (all: readonly Suggestion[], takesKey = false): Place => ({
    start: current?.start ?? textToCursor.length,
    typed,
    words: all.filter(({ text }) => typed.length <= text.length && text.startsWith(keyword(typed))),
    takesKey,
  });
  const names = (from: Commands): readonly Suggestion[] =>
    [...from].map(([text, { summary }]) => ({ text, about: summary })).sort((one, other) => (one.text < other.text ? -1 : 1));
  if (before.length === 0 || (before.length === 1 && keyword(before[0]) === 'HELP')) return place(names(commands));
  const command = commandOf(commands, before);
  if (!command) return place([]);
  if (command.subcommands.size > 0) return place(before.length === 1 ? names(command.subcommands) : []);
  const { tokens, takesKey } = nextOf(command, before);
  return place(tokens.map((text) => ({ text, about: 'option' })), takesKey);
}

/** The keys and folders that start with what was typed. The server lists only those that the user may read. */
export async function suggestKeys(database: number, typed: Key, signal: AbortSignal): Promise<readonly Suggestion[]> {
  const { items } = await listKeys(inDatabase(database, typed), { after: null, limit: MAX_KEYS, signal });
  return items.map((item) => ({
    text: written(nameOf(item.key)),
    about: item.folder ? 'prefix' : 'type' in item ? typeName(item.type) : 'string',
    isPartial: item.folder,
  }));
}
