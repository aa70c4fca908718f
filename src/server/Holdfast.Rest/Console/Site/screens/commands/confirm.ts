import { DATABASE_COUNT } from '../../api/databases.js';
import type { Key } from '../../api/key.js';
import { button } from '../../parts/buttons.js';
import { acts, dialog, typed } from '../../parts/dialogs.js';
import { h, type Child } from '../../view/elements.js';
import { list, num } from '../../view/text.js';
import { firstSecret } from './advice.js';
import type { Risk } from './risks.js';
import { keyword, written } from './words.js';

const MAX_LISTED = 10;
const MAX_WORDS = 100;
const MAX_WORD_BYTES = 500;

/** A command as the screen shows it: without passwords, and shortened if it is long. */
export function shown(words: readonly Key[]): string {
  const end = Math.min(firstSecret(words), MAX_WORDS);
  const start = words.slice(0, end)
    .map((word) => written(word.slice(0, MAX_WORD_BYTES) as Key) + (word.length > MAX_WORD_BYTES ? '…' : ''));
  const rest = end === MAX_WORDS ? `… and ${num(words.length - end)} more` : '(redacted)';
  return [...start, ...(end < words.length ? [rest] : [])].join(' ');
}

const isDatabase = (word: string): boolean => /^(0|[1-9]\d*)$/.test(word) && Number(word) < DATABASE_COUNT;

/** Asks the user if any of the commands is destructive. Resolves to whether they may run. */
export function confirmRisks(
  commands: readonly (readonly Key[])[], database: number, riskOf: (words: readonly Key[]) => Risk | null,
): Promise<boolean> {
  let selected = String(database);
  const risky = commands.flatMap((words) => {
    // A SELECT of a database that doesn't exist has no effect.
    if (keyword(words[0]) === 'SELECT' && isDatabase(words[1] ?? '')) selected = String(words[1]);
    const risk = riskOf(words);
    return risk ? [{ words, selected, ...risk }] : [];
  }).sort((one, other) => Number(other.isTotal) - Number(one.isTotal));
  const [first] = risky;
  if (!first) return Promise.resolve(true);
  const name = keyword(first.words[0]);
  const databases = [...new Set(risky.map((one) => one.selected))];
  const place = `${databases.length > 1 ? 'databases' : 'database'} ${list(databases)}`;
  return question(`Run ${commands.length > 1 ? 'this transaction' : name} in ${place}?`,
    listed(risky, ({ words, effect }) => [h('code', shown(words)), h('p', effect)]), first.isTotal ? name : null);
}

export const confirmPaste = (commands: readonly (readonly Key[])[]): Promise<boolean> =>
  question(`Run ${num(commands.length)} pasted commands?`, listed(commands, (words) => h('code', shown(words))), null);

const listed = <T>(all: readonly T[], show: (one: T) => Child): Child => h('ul.stack',
  all.slice(0, MAX_LISTED).map((one) => h('li', show(one))),
  all.length > MAX_LISTED && h('li.dim', `and ${num(all.length - MAX_LISTED)} more`));

const question = (title: string, body: Child, word: string | null): Promise<boolean> => new Promise((resolve) => {
  dialog(title, (close) => [body, word !== null ? typed(word, 'Run', () => resolve(true), close) : acts(
    button('Cancel', { onclick: close, autofocus: true }),
    button('Run', { kind: 'final', onclick: () => { resolve(true); close(); } }),
  )], { closed: () => resolve(false) });
});
