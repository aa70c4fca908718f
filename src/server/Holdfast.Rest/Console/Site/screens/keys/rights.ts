// Which keys a user's rules name (docs/operations/security.md). The cluster decides; this is to offer nothing that it would refuse.
import { databaseOf, inDatabase, nameOf, spansDatabases } from '../../api/databases.js';
import { keyOf, type Key } from '../../api/key.js';
import type { Session } from '../../api/session.js';
import { may } from '../../frame/rights.js';
import { allowsCommand, matchesGlob } from './rules.js';

type Use = 'R' | 'W';

/** A rule's pattern: what it names for certain, before its first wildcard, and whether only a `*` follows. */
interface Pattern {
  readonly glob: Key;
  readonly beginning: Key;
  readonly isPrefix: boolean;
}

const PATTERN = /^(?:%([RW]+))?~((?:[^*?[\\]|\\[^])*)([^]*)$/;

export const maySelect = (session: Session): boolean => allowsCommand(session.rules, 'select');

/** The patterns that apply in the database of a key or prefix. They match names, without the database's prefix. */
function patternsFor(session: Session, use: Use, place: Key): readonly Pattern[] {
  if (databaseOf(place) !== 0 && !maySelect(session)) return [];
  return session.rules.flatMap((rule) => {
    const [, uses = 'RW', literal, rest] = PATTERN.exec(rule) ?? [];
    if (literal === undefined || !uses.includes(use)) return [];
    return [{ glob: keyOf(`${literal}${rest}`), beginning: keyOf(literal.replace(/\\([^])/g, '$1')), isPrefix: rest === '*' }];
  });
}

const mayBelow = (session: Session, use: Use, prefix: Key): boolean =>
  patternsFor(session, use, prefix).some(({ beginning }) => beginning.startsWith(nameOf(prefix)) || nameOf(prefix).startsWith(beginning));

/** The prefixes of all keys that a user may read in the database of a key or prefix. */
export const readable = (session: Session, place: Key): readonly Key[] =>
  patternsFor(session, 'R', place).map(({ beginning }) => inDatabase(databaseOf(place), beginning));

/** Whether a user may read or write some of the keys that begin with a prefix. Of patterns that are no prefixes only the cluster knows for certain. */
export const mayReadBelow = (session: Session, prefix: Key): boolean => mayBelow(session, 'R', prefix);
export const mayWriteBelow = (session: Session, prefix: Key): boolean => may(session, 'write') && mayBelow(session, 'W', prefix);

const mayWriteKey = (session: Session, key: Key): boolean =>
  patternsFor(session, 'W', key).some(({ glob }) => matchesGlob(glob, nameOf(key)));

export const mayChange = (session: Session, right: 'write' | 'delete', key: Key): boolean =>
  may(session, right) && mayWriteKey(session, key);

export const mayRun = (session: Session, commands: readonly string[]): boolean =>
  commands.every((command) => allowsCommand(session.rules, command));

/** Whether a user may change a key with all of these commands. */
export const mayRunOn = (session: Session, commands: readonly string[], key: Key): boolean =>
  mayRun(session, commands) && mayWriteKey(session, key);

/** Whether a user may delete all keys that begin with a prefix. That is never offered for a whole database, or for several. */
export const mayDeleteAll = (session: Session, prefix: Key): boolean =>
  may(session, 'delete') && nameOf(prefix) !== '' && !spansDatabases(prefix)
  && patternsFor(session, 'W', prefix).some(({ beginning, isPrefix }) => isPrefix && nameOf(prefix).startsWith(beginning));
