// Redis' commands on one key (docs/reference/http-api.md).
import { databaseOf, nameOf } from './databases.js';
import { sendJson, type Question } from './http.js';
import { bytesOf, textOf, type Key } from './key.js';
import { Problem } from './problem.js';
import type { Schemas } from './types.js';

/** A reply, whose strings are in base64. */
export type Result = string | number | null | readonly Result[];
export type Argument = string | { readonly base64: string };
export type Command = readonly Argument[];

/** A key as commands say it. */
export interface Named {
  readonly key: Key;
  readonly database: number;
  readonly name: Argument;
}

/** Any bytes as an argument. JSON would need six characters for each zero byte. */
export function argument(bytes: Key): Argument {
  return (bytes.includes('\0') ? null : textOf(bytes)) ?? { base64: btoa(bytes) };
}

export const named = (key: Key): Named => ({ key, database: databaseOf(key), name: argument(nameOf(key)) });

/** Runs commands in a key's database, and throws the first error as a `Problem`. */
async function send({ database }: Named, commands: readonly Command[], question: Question): Promise<readonly Result[]> {
  const answers = await sendJson<Schemas['CommandReplies']>(
    'POST', 'v1/command/pipeline', commands, { ...question, query: { database }, headers: { 'Upstash-Encoding': 'base64' } });
  const error = answers.find((answer) => answer.error !== undefined)?.error;
  if (error !== undefined) throw problemOf(error);
  return answers.map(({ result = null }) => result as Result);
}

/** Runs commands that only read. */
export const run = (of: Named, commands: readonly Command[], question: Question = {}): Promise<readonly Result[]> =>
  send(of, commands, { ...question, isRead: true });

export const write = async (of: Named, command: Command, question: Question = {}): Promise<Result> =>
  (await send(of, [command], question))[0] ?? null;

/** A reply that is too long has no code of its own. Any other such error recurs when the caller reads a single element. */
export const mayBeTooLong = (failure: unknown): boolean => failure instanceof Problem && failure.code === 'ERR';

function problemOf(error: string): Problem {
  const [, code = 'ERR', detail = error] = /^([A-Z]+) ([^]*)$/.exec(error) ?? [];
  // The scripts are the console's own, so the line that failed tells the user nothing.
  const reason = detail.replace(/ script: \w+, on @user_script:\d+\.$/, '');
  return new Problem(code === 'NOPERM' ? 403 : 400, code, reason, code === 'UNKNOWN' ? 'unknown' : null);
}

export const listIn = (result: Result | undefined): readonly Result[] => result as readonly Result[];
export const nameIn = (result: Result | undefined): Key => atob(result as string) as Key;
export const bytesIn = (result: Result | undefined): Uint8Array<ArrayBuffer> => bytesOf(nameIn(result));

/** Every two of a list, such as names and values. */
export const pairsIn = (result: Result | undefined): readonly (readonly [Result, Result])[] =>
  Array.from({ length: listIn(result).length / 2 }, (_, at) => [listIn(result)[2 * at]!, listIn(result)[2 * at + 1]!]);
