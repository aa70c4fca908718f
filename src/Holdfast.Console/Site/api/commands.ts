// Redis' commands on one key (docs/reference/http-api.md).
import { sendJson, type Question } from './http.js';
import { bytesOf, textOf, type Key } from './key.js';
import { Problem } from './problem.js';
import type { Schemas } from './types.js';

/** A reply, whose strings are in base64. */
export type Result = string | number | null | readonly Result[];
export type Command = readonly string[];

/** A key as commands say it. */
export interface Named {
  readonly key: Key;
  readonly database: string;
  readonly name: string;
}

/** The name under which the empty key of database 0 is stored and listed. */
const storedEmptyKey = '\xffdb0:{06S}';

/** Null for a key that is no text: commands over HTTP can't say it. */
export function named(key: Key): Named | null {
  const [, database = '0', rest = key] = /^\xffdb(\d+):([^]*)$/.exec(key) ?? [];
  const name = key === storedEmptyKey ? '' : textOf(rest as Key);
  return name === null ? null : { key, database, name };
}

/** Runs commands in a key's database, and throws the first error as a `Problem`. */
export async function run({ database }: Named, commands: readonly Command[], question: Question = {}): Promise<readonly Result[]> {
  const all = database === '0' ? commands : [['SELECT', database], ...commands];
  const answers = await sendJson<Schemas['CommandReplies']>(
    'POST', 'v1/command/pipeline', all, { ...question, headers: { 'Upstash-Encoding': 'base64' } });
  const error = answers.find((answer) => answer.error !== undefined)?.error;
  if (error !== undefined) throw problemOf(error);
  return answers.slice(-commands.length).map(({ result = null }) => result as Result);
}

function problemOf(error: string): Problem {
  const [, code = 'ERR', detail = error] = /^([A-Z]+) ([^]*)$/.exec(error) ?? [];
  return new Problem(code === 'NOPERM' ? 403 : 400, code, detail, code === 'UNKNOWN' ? 'unknown' : null);
}

export const listIn = (result: Result | undefined): readonly Result[] => result as readonly Result[];
export const nameIn = (result: Result | undefined): Key => atob(result as string) as Key;
export const bytesIn = (result: Result | undefined): Uint8Array<ArrayBuffer> => bytesOf(nameIn(result));

/** Every two of a list, such as names and values. */
export const pairsIn = (result: Result | undefined): readonly (readonly [Result, Result])[] =>
  Array.from({ length: listIn(result).length / 2 }, (_, at) => [listIn(result)[2 * at]!, listIn(result)[2 * at + 1]!]);
