// Explanations for commands that don't work over HTTP.
import type { Key } from '../../api/key.js';
import { keyword } from './words.js';

const SHELL = '`holdfast shell`';
const ONE_REQUEST = 'This screen sends each command as a separate HTTP request';

const ALTERNATIVES: readonly (readonly [RegExp, string])[] = [
  [/^(UN)?WATCH$/, `${ONE_REQUEST}, so it can’t watch keys. Use a script with \`EVAL\`, \`SET\` with \`IFEQ\`, or ${SHELL}.`],
  [/^[PS]?(UN)?SUBSCRIBE$/, `${ONE_REQUEST}, so it can’t receive messages. Use the Channels screen or ${SHELL}.`],
  [/^MONITOR$/, `${ONE_REQUEST}, so it can’t stream commands. Use the Performance screen or ${SHELL}.`],
  [/^(AUTH|HELLO)$/, 'Commands run as the user of this console session. To change the user, log in from the Session menu.'],
  [/^XREAD(GROUP)?$/, `An HTTP request must not wait for entries. Leave out \`BLOCK\`, or use ${SHELL}.`],
  [/^SYNC$/, 'To download all keys, use `holdfast export` or `redis-cli --rdb`.'],
];

export const isBlockingPop = (name: string): boolean => /^B([LR]POP|[LZ]MPOP|ZPOPM(IN|AX)|LMOVE|RPOPLPUSH)$/.test(name);

/** Why a command failed or had no effect here, and what to use instead. */
export function adviceOn(words: readonly Key[], reply: string): string | null {
  const name = keyword(words[0]);
  if (reply.startsWith('(error) ERR ')) {
    if (isBlockingPop(name)) return `An HTTP request must not wait for an element. Use \`${name.slice(1)}\`, or ${SHELL}.`;
    if (name.startsWith('XREAD') && !words.some((word) => keyword(word) === 'BLOCK')) return null;
    return ALTERNATIVES.find(([pattern]) => pattern.test(name))?.[1] ?? null;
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
