// Warnings for risky commands, and explanations for commands that don't work over HTTP.
import type { Key } from '../../api/key.js';
import { keyword } from './words.js';

export interface Risk {
  readonly effect: string;
  /** Whether it affects a whole database, and so must be confirmed by typing. */
  readonly isTotal: boolean;
}

const TOTAL: Readonly<Record<string, string>> = {
  FLUSHALL: 'Deletes all keys in all databases.',
  FLUSHDB: 'Deletes all keys in the database.',
  SWAPDB: 'Exchanges all keys of two databases, for all clients.',
};

const EFFECTS: readonly (readonly [RegExp, string])[] = [
  [/^(DEL|UNLINK|GETDEL|DELEX|DELIFEQ) /, 'Deletes the keys.'],
  [/^(LTRIM|XTRIM|ZREMRANGEBY\w+) /, 'Deletes a range of elements.'],
  [/^RENAME /, 'Overwrites the new key if it exists.'],
  [/^XGROUP (DESTROY|DELCONSUMER)$/, 'Deletes the group or consumer, and its pending entries.'],
  [/^(FUNCTION (FLUSH|DELETE|RESTORE)|SCRIPT FLUSH)$/, 'Removes or replaces code that applications may call.'],
  [/^ACL (DELUSER|SETUSER)$/, 'Changes who can log in and what they may do.'],
  [/^CLIENT KILL$/, 'Disconnects clients.'],
  [/^CLIENT PAUSE$/, 'Pauses the clients of the whole cluster.'],
  [/^CONFIG SET$/, 'Changes a setting for all clients.'],
];

export function riskOf(words: readonly Key[]): Risk | null {
  const name = keyword(words[0]);
  const total = TOTAL[name];
  if (total) return { effect: total, isTotal: true };
  const effect = EFFECTS.find(([pattern]) => pattern.test(`${name} ${keyword(words[1])}`))?.[1] ?? effectOfArguments(name, words);
  return effect ? { effect, isTotal: false } : null;
}

function effectOfArguments(name: string, words: readonly Key[]): string | null {
  if (name === 'EVAL' && /["'[](del|unlink|flushdb|flushall)["'\]]/i.test(words[1] ?? '')) return 'Runs a script that deletes keys.';
  if ((name === 'COPY' || name === 'RESTORE') && words.slice(3).map(keyword).includes('REPLACE')) return 'Overwrites the key if it exists.';
  const now = { EXPIRE: 0, PEXPIRE: 0, EXPIREAT: Date.now() / 1000, PEXPIREAT: Date.now() }[name];
  return now !== undefined && Number(words[2]) <= now ? 'Deletes the key, because that time has passed.' : null;
}

const SHELL = '`holdfast shell`';
const ONE_REQUEST = 'This screen sends each command as a separate HTTP request';

const ALTERNATIVES: readonly (readonly [RegExp, string])[] = [
  [/^(UN)?WATCH$/, `${ONE_REQUEST}, so it can’t watch keys. Use a script with \`EVAL\`, \`SET\` with \`IFEQ\`, or ${SHELL}.`],
  [/SUBSCRIBE$/, `${ONE_REQUEST}, so it can’t receive messages. Use the Channels screen or ${SHELL}.`],
  [/^MONITOR$/, `${ONE_REQUEST}, so it can’t stream commands. Use the Performance screen or ${SHELL}.`],
  [/^(AUTH|HELLO)$/, 'Commands run as the user of this console session. To change the user, log in from the Session menu.'],
  [/^XREAD/, `An HTTP request must not wait for entries. Leave out \`BLOCK\`, or use ${SHELL}.`],
  [/^SYNC$/, 'To download all keys, use `holdfast export` or `redis-cli --rdb`.'],
];

/** Why a command failed or had no effect here, and what to use instead. The server decides which commands need a connection. */
export function adviceOn(words: readonly Key[], reply: string): string | null {
  const name = keyword(words[0]);
  if (reply.includes('requires a Redis protocol connection') && reply.startsWith('(error)')) {
    if (/^B[LRZ]/.test(name)) return `An HTTP request must not wait for an element. Use \`${name.slice(1)}\`, or ${SHELL}.`;
    return ALTERNATIVES.find(([pattern]) => pattern.test(name))?.[1] ?? `${ONE_REQUEST}, and keeps no connection. Use ${SHELL}.`;
  }

  return reply === 'OK' && /^(READONLY |READWRITE |CLIENT (SETNAME|SETINFO|NO-EVICT|NO-TOUCH)$)/.test(`${name} ${keyword(words[1])}`)
    ? `${ONE_REQUEST}, so this setting does not apply to later commands. Use ${SHELL}.`
    : null;
}

/** Whether the reply is text for people. */
export const isReport = (words: readonly Key[]): boolean =>
  /^(INFO |LOLWUT |CLIENT (LIST|INFO)$|CLUSTER (NODES|INFO)$|MEMORY (DOCTOR|MALLOC-STATS)$|LATENCY (DOCTOR|GRAPH)$)/
    .test(`${keyword(words[0])} ${keyword(words[1])}`);

/** The index of the first word that may be a password; the number of words if there is none. */
export function firstSecret(words: readonly Key[]): number {
  const names = words.slice(0, 64).map(keyword);
  const after = (pattern: RegExp): number => names.findIndex((name) => pattern.test(name)) + 1 || words.length;
  if (names[0] === 'AUTH') return 1;
  if (names[0] === 'HELLO' || names[0] === 'MIGRATE') return after(/^AUTH2?$/);
  if (names[0] === 'ACL' && names[1] === 'SETUSER') return 3;
  return names[0] === 'CONFIG' && names[1] === 'SET' ? after(/^(REQUIREPASS|MASTERAUTH)$/) : words.length;
}
