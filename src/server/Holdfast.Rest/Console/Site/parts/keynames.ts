// How keys are written on the page and typed into it.
import { DATABASE_COUNT, databaseOf, inDatabase, nameOf, rootOf } from '../api/databases.js';
import { keyOf, keyParameters, NO_KEY, readKey, textOf, type Key } from '../api/key.js';
import { link } from '../frame/page.js';
import { quote, shorten } from '../view/text.js';

/** What one can't see, or what makes the text around it look like another. Joiners stay: emoji are made with them. */
const UNSEEN = /[\p{Cc}\u200b\u200e\u200f\u2028-\u202e\u2060-\u2069\ufeff]/u;
const SIGNS: Readonly<Record<string, string>> = { '\\': '\\\\', '\n': '\\n', '\r': '\\r', '\t': '\\t' };
const DELIMITERS = /[/:]/;

/** Whether a key can be shown and typed as it is. Others have some of their bytes written as `\xFF`. */
export function isPlain(key: Key): boolean {
  const text = textOf(key);
  return text !== null && !UNSEEN.test(text);
}

/** All of a key, so that nothing in it is unseen. */
export const spell = (key: Key): string => (isPlain(key) ? textOf(key)! : escape(key));

/** A key or prefix as it is named in its database. */
export const spellName = (key: Key): string => spell(nameOf(key));

/** The same with long random parts shortened. */
export const brief = (key: Key): string => shorten(spellName(key));

/** The same for a key, where an empty name must be visible too. */
export const keyLabel = (key: Key): string => brief(key) || '(empty name)';

function escape(key: Key): string {
  // One character of UTF-8, or one byte that belongs to none.
  return key.replace(/[\xc2-\xdf][\x80-\xbf]|[\xe0-\xef][\x80-\xbf]{2}|[\xf0-\xf4][\x80-\xbf]{3}|[^]/g, (part) => {
    const text = textOf(part as Key);
    return SIGNS[part] ?? (text !== null && !UNSEEN.test(text) ? text : [...part].map((byte) => `\\x${byte.charCodeAt(0).toString(16).padStart(2, '0').toUpperCase()}`).join(''));
  });
}

/** Reads what was typed beside a key: in the way in which that key is written. */
export const typedKey = (text: string, beside: Key): Key => (isPlain(beside) ? keyOf(text) : readEscapes(text));

function readEscapes(text: string): Key {
  return text.split(/(\\x[0-9a-fA-F]{2}|\\[\\nrt])/).map((part, at) => (at % 2 === 0 ? keyOf(part)
    : part.startsWith('\\x') ? String.fromCharCode(parseInt(part.slice(2), 16)) : JSON.parse(`"${part}"`) as string)).join('') as Key;
}

/** Reads a name that was typed beside a key, and puts it in that key's database. */
export const typedName = (text: string, beside: Key): Key => inDatabase(databaseOf(beside), typedKey(text, nameOf(beside)));

/**
 * The prefixes that a search text can mean, the likelier one first.
 * A backslash is ambiguous: `a\xFF` is how a binary key is shown, but `App\roles` is how a plain one is.
 */
export function typedPrefixes(text: string, beside: Key): readonly [Key, ...Key[]] {
  const database = databaseOf(beside);
  const [literal, escaped] = [inDatabase(database, keyOf(text)), inDatabase(database, readEscapes(text))];
  if (literal === escaped) return [literal];
  return /\\x[0-9a-fA-F]{2}/.test(text) || !isPlain(nameOf(beside)) ? [escaped, literal] : [literal, escaped];
}

/** The first of those prefixes that has keys, or else the likelier one. */
export async function findPrefix(text: string, beside: Key, count: (prefix: Key) => Promise<number>): Promise<Key> {
  const prefixes = typedPrefixes(text, beside);
  if (prefixes.length === 1) return prefixes[0];
  // A failure is reported by the listing that follows.
  const counts = await Promise.all(prefixes.map((prefix) => count(prefix).catch(() => 0)));
  return prefixes.find((_, at) => counts[at]! > 0) ?? prefixes[0];
}

/** The folder that a key or folder is in: up to the last `/` or `:` before its end, but never outside its database. */
export function folderOf(key: Key): Key {
  if (nameOf(key) === NO_KEY) return rootOf(key);
  for (let at = key.length - 2; at >= 0; at--) if (DELIMITERS.test(key.charAt(at))) return key.slice(0, at + 1) as Key;
  return NO_KEY;
}

export const isFolder = (key: Key): boolean => /[/:]$/.test(key);

/** The address of a key, or of the keys that begin with a prefix. */
export function keysLink({ prefix = NO_KEY, key = NO_KEY }: { prefix?: Key; key?: Key }): string {
  const database = databaseOf(key || prefix);
  // An empty name would be left out of the address, so such a key is linked by its stored name.
  const isStoredForm = (key !== NO_KEY && nameOf(key) === NO_KEY) || (prefix !== NO_KEY && databaseOf(prefix) !== database);
  if (isStoredForm) return link('keys', keyParameters({ prefix, key }));
  return link('keys', { db: database || undefined, ...keyParameters({ prefix: nameOf(prefix), key: nameOf(key) }) });
}

/** The parameters of an address that names a prefix. */
export const prefixParameters = (prefix: Key): Readonly<Record<string, string | number | undefined>> =>
  ({ db: databaseOf(prefix) || undefined, ...keyParameters({ prefix: nameOf(prefix) }) });

/** What such an address names. Without a prefix it is the key's folder. */
export function readLink(ask: URLSearchParams): { readonly prefix: Key; readonly key: Key | null } {
  const encoding = ask.get('key_encoding');
  const asked = Number(ask.get('db'));
  const database = Number.isInteger(asked) && asked > 0 && asked < DATABASE_COUNT ? asked : 0;
  const read = (name: string): Key | null => {
    try {
      const found = readKey(ask.get(name) ?? '', encoding);
      return found ? inDatabase(database, found) : null;
    } catch {
      return null;
    }
  };
  const key = read('key');
  return { key, prefix: read('prefix') ?? (key && !ask.has('prefix') ? folderOf(key) : inDatabase(database)) };
}

/** The command that lists keys by prefix; null when that can't be typed in a terminal. */
export function listCommand(prefix: Key): string | null {
  if (prefix === NO_KEY) return 'holdfast list';
  return isPlain(prefix) ? `holdfast list ${prefix.startsWith('-') ? '-- ' : ''}${quote(textOf(prefix)!)}` : null;
}
