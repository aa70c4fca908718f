// The syntax of the commands, from the server's COMMAND DOCS.
import type { Key } from '../../api/key.js';
import type { Value } from './resp.js';
import { keyword } from './words.js';

export interface Argument {
  readonly name: string;
  readonly type: string;
  readonly token: string | null;
  readonly isOptional: boolean;
  readonly isMultiple: boolean;
  readonly parts: readonly Argument[];
}

export interface Command {
  /** In upper case, as in `CLIENT KILL`. */
  readonly name: string;
  readonly summary: string;
  readonly parts: readonly Argument[];
  readonly subcommands: Commands;
}

/** By the last word of the name. */
export type Commands = ReadonlyMap<string, Command>;

/** An argument that the next word can be, and what remains then. */
interface Step {
  readonly argument: Argument;
  readonly rest: readonly Argument[];
}

export const listOf = (value: Value | undefined): readonly Value[] => (Array.isArray(value) ? value : []);

export const fieldsOf = (value: Value | undefined): ReadonlyMap<string, Value> =>
  new Map(listOf(value).flatMap((name, at, all) => (at % 2 ? [] : [[String(name), all[at + 1] ?? null] as const])));

export const readCommands = (docs: Value | undefined): Commands => new Map([...fieldsOf(docs)].map(([id, value]) => {
  const fields = fieldsOf(value);
  const name = id.replace('|', ' ').toUpperCase();
  return [name.slice(name.indexOf(' ') + 1), {
    name,
    summary: String(fields.get('summary') ?? ''),
    parts: listOf(fields.get('arguments')).map(readArgument),
    subcommands: readCommands(fields.get('subcommands')),
  }];
}));

function readArgument(value: Value): Argument {
  const fields = fieldsOf(value);
  const flags = listOf(fields.get('flags'));
  return {
    name: String(fields.get('name')),
    type: String(fields.get('type')),
    token: fields.has('token') ? String(fields.get('token')) : null,
    isOptional: flags.includes('optional'),
    isMultiple: flags.includes('multiple'),
    parts: listOf(fields.get('arguments')).map(readArgument),
  };
}

/** The command or subcommand that the words start with. */
export function commandOf(commands: Commands, words: readonly Key[]): Command | undefined {
  const command = commands.get(keyword(words[0]));
  return command?.subcommands.get(keyword(words[1])) ?? command;
}

export const usage = (command: Command): string => `${command.name} ${hintOf(command, [])}`.trimEnd();

/** The syntax that remains after a line's words. */
export const hintOf = (command: Command, words: readonly Key[]): string => (command.subcommands.size === 0
  ? remaining(command, words).map(describe).join(' ')
  : words.length > 1 ? '' : 'subcommand');

/** The options that can come next, and whether a key can. */
export function nextOf(command: Command, words: readonly Key[]): { readonly tokens: readonly string[]; readonly takesKey: boolean } {
  const next = steps(remaining(command, words)).map((step) => step.argument);
  return {
    tokens: [...new Set(next.flatMap(({ token }) => token ?? []))],
    takesKey: next.some(({ token, type }) => token === null && type === 'key'),
  };
}

/** A word that fits nowhere is skipped. */
function remaining(command: Command, words: readonly Key[]): readonly Argument[] {
  let rest = command.parts;
  for (const word of words.slice(command.name.split(' ').length)) {
    const next = steps(rest);
    const taken = next.find(({ argument }) => argument.token === keyword(word))
      ?? next.find(({ argument }) => argument.token === null && accepts(argument, word));
    rest = taken?.rest ?? rest;
  }

  return rest;
}

// The table describes the optional = or ~ of XADD and XTRIM as a plain string.
const accepts = (argument: Argument, word: Key): boolean => argument.name !== 'operator' || word === '=' || word === '~';

function steps(list: readonly Argument[]): readonly Step[] {
  const found: Step[] = [];
  for (const [at, argument] of list.entries()) {
    // Options can come in any order, so the skipped ones remain available.
    const skipped = argument.isOptional ? list.slice(0, at).filter(isOption) : [];
    const again = argument.isMultiple ? [{ ...argument, isOptional: true }] : [];
    found.push(...enter(argument).map((step) => ({ ...step, rest: [...step.rest, ...skipped, ...again, ...list.slice(at + 1)] })));
    if (!argument.isOptional) break;
  }

  return found;
}

function enter(argument: Argument): readonly Step[] {
  if (argument.type === 'pure-token') return [{ argument, rest: [] }];
  if (argument.token !== null) return [{ argument, rest: [{ ...argument, token: null, isOptional: false, isMultiple: false }] }];
  if (argument.type === 'oneof') return argument.parts.flatMap((choice) => steps([choice]));
  return argument.type === 'block' ? steps(argument.parts) : [{ argument, rest: [] }];
}

const isOption = (argument: Argument): boolean => enter(argument).every((step) => step.argument.token !== null);

function describe({ name, type, token, isOptional, isMultiple, parts }: Argument): string {
  const body = type === 'pure-token' ? '' : parts.length > 0 ? parts.map(describe).join(type === 'oneof' ? '|' : ' ') : name;
  const once = `${token ?? ''} ${body}`.trim();
  if (isOptional) return isMultiple ? `[${once} ...]` : `[${once}]`;
  return isMultiple ? `${once} [${once} ...]` : once;
}
