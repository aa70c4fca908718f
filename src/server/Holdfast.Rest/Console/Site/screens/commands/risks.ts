// Decides which commands need a confirmation. For commands on keys, this follows from the server's command table.
import type { Key } from '../../api/key.js';
import type { Value } from './resp.js';
import { commandOf, fieldsOf, listOf, readCommands, type Argument, type Commands } from './syntax.js';
import { keyword } from './words.js';

export interface Risk {
  readonly effect: string;
  /** Whether it affects a whole database, and so must be confirmed by typing. */
  readonly isTotal: boolean;
}

export interface Accesses {
  readonly commands: Commands;
  /** By a command's full name, the flags of each of its key specifications, such as `OW update`. */
  readonly keyFlags: ReadonlyMap<string, readonly (readonly Value[])[]>;
  /** The full names of the commands in the category `@scripting`. */
  readonly scripting: ReadonlySet<string>;
}

/** The positions in a row of COMMAND INFO. */
const [NAME, CATEGORIES, KEY_SPECS, SUBCOMMANDS] = [0, 6, 8, 9] as const;

const TOTAL: Readonly<Record<string, string>> = {
  FLUSHALL: 'Deletes all keys in all databases.',
  FLUSHDB: 'Deletes all keys in the database.',
  SWAPDB: 'Exchanges all keys of two databases, for all clients.',
};

/** Commands without keys, for which the table doesn't say what they change. */
const SERVER_EFFECTS: readonly (readonly [RegExp, string])[] = [
  [/^(FUNCTION (FLUSH|DELETE|RESTORE)|SCRIPT FLUSH)$/, 'Removes or replaces code that applications may call.'],
  [/^FT\.DROPINDEX /, 'Deletes the index, and with DD also its keys.'],
  [/^FT\.DROP /, 'Deletes the index, and without KEEPDOCS also its keys.'],
  [/^ACL (DELUSER|SETUSER)$/, 'Changes who can log in and what they may do.'],
  [/^CLIENT KILL$/, 'Disconnects clients.'],
  [/^CLIENT PAUSE$/, 'Pauses the clients of the whole cluster.'],
  [/^CONFIG SET$/, 'Changes a setting for all clients.'],
];

const UNKNOWN = 'The console can’t tell whether this deletes data, because it could not read COMMAND INFO and COMMAND DOCS.';

/** Reads the replies of COMMAND INFO and COMMAND DOCS. Returns null if either is an error. */
export function readAccesses(info: Value, docs: Value): Accesses | null {
  if (!Array.isArray(info) || !Array.isArray(docs)) return null;
  const rows = info.flatMap((row) => [row, ...listOf(listOf(row)[SUBCOMMANDS])]).map(listOf);
  const nameOf = (row: readonly Value[]): string => String(row[NAME]).replace('|', ' ').toUpperCase();
  return {
    commands: readCommands(docs),
    keyFlags: new Map(rows.map((row) => [nameOf(row), listOf(row[KEY_SPECS]).map((spec) => listOf(fieldsOf(spec).get('flags')))])),
    scripting: new Set(rows.filter((row) => listOf(row[CATEGORIES]).includes('@scripting')).map(nameOf)),
  };
}

/** Without the table, every command but SELECT counts as a risk. */
export function riskOf(words: readonly Key[], accesses: Accesses | null): Risk | null {
  const name = keyword(words[0]);
  const total = TOTAL[name];
  if (total) return { effect: total, isTotal: true };
  const effect = SERVER_EFFECTS.find(([pattern]) => pattern.test(`${name} ${keyword(words[1])}`))?.[1]
    ?? effectOfArguments(name, words)
    ?? (accesses ? effectInTable(words, accesses) : name === 'SELECT' ? null : UNKNOWN);
  return effect ? { effect, isTotal: false } : null;
}

const flatten = (parts: readonly Argument[]): readonly Argument[] => parts.flatMap((part) => [part, ...flatten(part.parts)]);

function effectInTable(words: readonly Key[], { commands, keyFlags, scripting }: Accesses): string | null {
  const command = commandOf(commands, words);
  if (!command) return null;
  const specs = keyFlags.get(command.name) ?? [];
  const has = (flag: string): boolean => specs.some((spec) => spec.includes(flag));
  if (scripting.has(command.name) && has('update')) return 'Runs a script or function, which may change or delete any data.';

  // If the syntax has REPLACE or an option such as STORE, the command overwrites only when that is given.
  const switches = flatten(command.parts).filter(({ token, type }) => token === 'REPLACE' || (token !== null && type === 'key'));
  const hasDestination = specs.length > 1 && specs.some((spec) => spec.includes('update') && !spec.includes('access'));
  const overwrites = switches.length > 0
    ? switches.some(({ token }) => (hasDestination || token === 'REPLACE') && words.slice(2).some((word) => keyword(word) === token))
    : hasDestination;
  if (overwrites) return 'Overwrites the destination if it exists.';

  // A command that also inserts, such as LMOVE, only moves what it deletes.
  return has('delete') && !has('insert') ? `${command.summary}.` : null;
}

/** Deletions that the table shows as ordinary updates. */
function effectOfArguments(name: string, words: readonly Key[]): string | null {
  const options = words.slice(2, 12).map(keyword);
  if (name === 'XADD' && (options.includes('MAXLEN') || options.includes('MINID'))) return 'Deletes the entries beyond the limit.';
  const isPast = (unit: string, time: Key | undefined): boolean =>
    Number(time) <= (unit.endsWith('AT') ? Date.now() / (unit.startsWith('P') ? 1 : 1000) : 0);
  const at = options.findIndex((option) => option === 'EXAT' || option === 'PXAT');
  const expires = /^H?P?EXPIRE(AT)?$/.test(name)
    ? isPast(name.replace(/^H/, ''), words[2])
    : /^(SET|H?GETEX|HSETEX)$/.test(name) && at >= 0 && isPast(options[at] ?? '', words[at + 3]);
  return expires ? `Deletes the ${name.startsWith('H') ? 'fields' : 'key'}, because that time has passed.` : null;
}
