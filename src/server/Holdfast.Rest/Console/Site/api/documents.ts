// JSON documents. They stay text here, formatted by the server: JSON.parse would round 64-bit integers and turn 1.0 into 1.
import { argument, bytesIn, listIn, nameIn, run, write, type Named } from './commands.js';
import { ttlOf } from './edits.js';
import type { Question } from './http.js';
import { keyOf } from './key.js';
import { CHANGE_DOCUMENT, CREATE } from './scripts.js';

export const DOCUMENT_TYPE = 'ReJSON-RL';
export const ROOT = '$';
export const COMMANDS_TO_EDIT_DOCUMENT = ['eval', 'json.get', 'json.set'];
export const COMMANDS_TO_CREATE_DOCUMENT = ['eval', 'exists', 'pexpire', 'json.set'];

const MAX_READ_BYTES = 1024 * 1024;
const FORMAT = ['INDENT', '  ', 'NEWLINE', '\n', 'SPACE', ' '];
const MEMBER = /\.[^.[\]*]+|\[(?:"[^"]*"|'[^']*')\]/.source;
/** A path that ends in a member's name, and has no wildcards or filters. It captures the parent. */
const STATIC_MEMBER_PATH = new RegExp(`^(\\$(?:${MEMBER}|\\[-?\\d+\\])*)(?:${MEMBER})$`);

/** The values that a path selects. */
export interface Matches {
  /** The reply of JSON.GET, which is an array of the values. It is empty if the key doesn't exist. */
  readonly reply: string;
  readonly count: number;
}

/** The length of the values at a path as compact text. */
export async function readSize(of: Named, path: string, question: Question): Promise<number> {
  const [sizes] = await run(of, [['JSON.DEBUG', 'MEMORY', of.name, path]], question);
  return listIn(sizes).reduce((sum: number, size) => sum + Number(size), 0);
}

/** The path must begin with `$`: a legacy path hides all matches but the first. */
export async function readMatches(of: Named, path: string, question: Question = {}): Promise<Matches | 'too large'> {
  if (await readSize(of, path, question) > MAX_READ_BYTES) return 'too large';
  const [result] = await run(of, [['JSON.GET', of.name, ...FORMAT, path]], question);
  const reply = result === null ? '' : new TextDecoder().decode(bytesIn(result));
  // Strings have no raw line breaks, so each match begins a line with exactly one indent.
  return { reply, count: reply.match(/\n {2}[^ \]}]/g)?.length ?? 0 };
}

/** JSON.SET creates a document at the root, or a member of an existing object. It adds no parents and no elements of arrays. */
export async function canCreateAt(of: Named, path: string): Promise<boolean> {
  if (path === ROOT) return true;
  const [, parent] = STATIC_MEMBER_PATH.exec(path) ?? [];
  if (parent === undefined) return false;
  const matches = await readMatches(of, parent);
  return matches === 'too large' || (matches.count === 1 && textOfMatches(matches).startsWith('{'));
}

/** A single match is shown without the array around it. */
export const textOfMatches = ({ reply, count }: Matches): string =>
  (count === 1 ? reply.replaceAll('\n  ', '\n').slice('[\n'.length, -'\n]'.length) : reply);

/** Returns false if the key exists. */
export const createDocument = async (of: Named, text: string, expires: number | null): Promise<boolean> =>
  await write(of, ['EVAL', CREATE, '1', of.name, ttlOf(expires), 'JSON.SET', ROOT, argument(keyOf(text))]) === 1;

/** Returns false, and writes nothing, if the path no longer selects what was seen. */
export async function changeDocument(of: Named, path: string, seen: Matches, text: string): Promise<boolean> {
  const outcome = await write(of, ['EVAL', CHANGE_DOCUMENT, '1', of.name, seen.reply, argument(keyOf(text)), path, ...FORMAT]);
  return nameIn(outcome) === 'done';
}
