// Runs the lines in order. HTTP keeps no state between requests, so the database and an open transaction are kept here.
import { keyOf, type Key } from '../../api/key.js';
import { Problem } from '../../api/problem.js';
import { explain } from '../../parts/failures.js';
import { spell } from '../../parts/keynames.js';
import { adviceOn, firstSecret, isBlockingPop, isReport } from './advice.js';
import { confirmRisks, shown } from './confirm.js';
import { History } from './history.js';
import { Reply } from './reply.js';
import { isError, send, type Reader } from './resp.js';
import { readAccesses, riskOf, type Accesses } from './risks.js';
import { commandOf, readCommands, usage, type Commands } from './syntax.js';
import { keyword, split } from './words.js';

type Words = readonly Key[];

export interface Outcome {
  readonly reply?: Reply;
  /** Output that the page produced itself. */
  readonly text?: string;
  readonly failure?: string;
  readonly advice?: string | null;
  readonly isCancelled?: boolean;
}

export interface Entry {
  readonly id: number;
  readonly prompt: string;
  readonly line: string;
  /** Null while the command runs. */
  outcome: Outcome | null;
}

const MAX_ENTRIES = 100;
const MAX_ECHO_LETTERS = 2000;
const MAX_KEPT_BYTES = 64 * 1024 * 1024;

/** A node's error may quote what was typed. */
const described = (failure: unknown): string => spell(keyOf(explain(failure)));

const mayBeApplied = (failure: unknown): boolean =>
  !(failure instanceof Problem) || failure.outcome === 'unknown' || (failure.status >= 500 && failure.outcome !== 'not-applied');

const command = (...words: readonly string[]): Words => words as Words;

/** Null if the table is not available. It isn't sent as a read, because the user waits for it and must be asked to log in. */
const loadAccesses = (): Promise<Accesses | null> =>
  send('pipeline', [command('COMMAND', 'INFO'), command('COMMAND', 'DOCS')])
    .then((replies) => readAccesses(replies.value(), replies.value()), () => null);

export class CommandSession {
  readonly history: History;
  entries: Entry[] = [];
  database = 0;
  /** The commands since MULTI; null outside a transaction. */
  queued: Words[] | null = null;
  commands: Commands = new Map();
  syntaxFailure: string | null = null;
  changed: () => void = () => undefined;
  private accesses: Accesses | null = null;
  private isAborted = false;
  private last: Promise<unknown> = Promise.resolve();
  private count = 0;

  constructor(readonly owner: string) {
    this.history = new History(owner);
  }

  get prompt(): string { return `db${this.database}${this.queued ? '(TX)' : ''}>`; }

  async loadSyntax(): Promise<void> {
    try {
      const docs = (await send('pipeline', [command('COMMAND', 'DOCS')], { isRead: true })).value();
      this.syntaxFailure = typeof docs === 'string' ? spell(docs as Key) : null;
      this.commands = readCommands(docs);
    } catch (failure) {
      this.syntaxFailure = explain(failure);
    }

    this.changed();
  }

  /** Runs lines after all earlier ones. It stops at a line that fails or is cancelled, because the next ones may rely on it. */
  run(lines: readonly string[]): void {
    this.last = this.last.then(async () => {
      for (const [at, line] of lines.entries()) {
        const entry = await this.runLine(line);
        const { failure, reply, isCancelled } = entry.outcome ?? {};
        const isStopped = at < lines.length - 1 && (failure !== undefined || reply?.isError || isCancelled);
        if (isStopped) entry.outcome = { ...entry.outcome, advice: `${entry.outcome?.advice ?? ''} The remaining lines were not run.` };
        this.changed();
        if (isStopped) return;
      }
    });
  }

  clear(): void {
    this.entries = this.entries.filter((entry) => entry.outcome === null);
  }

  private async runLine(line: string): Promise<Entry> {
    const { words: parts, error } = split(line);
    const words = parts.map((word) => word.bytes);
    const hasSecret = firstSecret(words) < words.length;
    const echo = error === null || hasSecret ? shown(words) : spell(keyOf(line.slice(0, MAX_ECHO_LETTERS)));
    const entry: Entry = { id: ++this.count, prompt: this.prompt, line: echo, outcome: null };
    if (!hasSecret) this.history.add(line);
    this.history.rewind();
    this.entries.push(entry);
    this.changed();
    try {
      this.isAborted ||= error !== null && this.queued !== null;
      entry.outcome = error === null ? await this.execute(words) : { failure: error };
    } catch (failure) {
      entry.outcome = { failure: described(failure), advice: mayBeApplied(failure) ? 'The command may have been applied anyway.' : null };
    }

    if (keyword(words[0]) === 'CLEAR' && words.length === 1) this.clear();
    let bytes = 0;
    this.entries = this.entries.slice(-MAX_ENTRIES).reverse().filter((one) => {
      bytes += one.outcome?.reply?.content.length ?? 0;
      return one === entry || bytes <= MAX_KEPT_BYTES;
    }).reverse();
    return entry;
  }

  private async execute(words: Words): Promise<Outcome> {
    const name = keyword(words[0]);
    if (name === 'HELP') return this.help(words.slice(1));
    if (name === 'CLEAR' && words.length === 1) return {};
    if (name === 'MULTI' || name === 'EXEC' || name === 'DISCARD') return await this.transaction(name, words);
    if (this.queued) {
      this.queued.push(words);
      return { text: 'QUEUED' };
    }

    // Outside a transaction, the server refuses a blocking pop.
    if (!isBlockingPop(name) && !await this.confirm([words])) return { text: 'Cancelled.', isCancelled: true };

    // SELECT starts in database 0, so that a user can leave a database that is no longer permitted.
    const replies = await send('pipeline', [words], { database: name === 'SELECT' ? 0 : this.database });
    const reply = new Reply(replies.bytes, isReport(words));
    if (name === 'SELECT' && !reply.isError) this.database = Number(words[1]);
    return { reply, advice: adviceOn(words, reply.pages[0] ?? '') };
  }

  private async confirm(commands: readonly Words[]): Promise<boolean> {
    this.accesses ??= await loadAccesses();
    return await confirmRisks(commands, this.database, (words) => riskOf(words, this.accesses));
  }

  private async transaction(name: string, words: Words): Promise<Outcome> {
    if (words.length > 1) return { failure: `${name} takes no arguments.` };
    if (name === 'MULTI') {
      if (this.queued) return { failure: 'MULTI calls can not be nested.' };
      this.queued = [];
      this.isAborted = false;
      return { text: 'OK' };
    }

    const { queued } = this;
    if (!queued) return { failure: `${name} without MULTI.` };
    if (name === 'EXEC' && !this.isAborted && !await this.confirm(queued)) {
      return { text: 'Cancelled. The transaction is still open.', isCancelled: true };
    }

    this.queued = null;
    if (name === 'DISCARD') return { text: 'OK' };
    if (this.isAborted) return { failure: 'The transaction was discarded, because one of its lines could not be read.' };
    return queued.length === 0 ? { text: '(empty array)' } : await this.commit(queued);
  }

  private async commit(queued: readonly Words[]): Promise<Outcome> {
    let results: Reader;
    try {
      results = await send('multi-exec', queued, { database: this.database });
    } catch (failure) {
      if (mayBeApplied(failure)) throw failure;
      return { failure: described(failure), advice: 'The transaction was discarded. None of its commands ran.' };
    }

    results.next();
    for (const words of queued) if (!isError(results.take()) && keyword(words[0]) === 'SELECT') this.database = Number(words[1]);
    return { reply: new Reply(results.bytes) };
  }

  private help(topic: Words): Outcome {
    if (topic.length === 0) return { text: 'Type a Redis command, HELP and the name of a command, or CLEAR to clear the output.' };
    const found = commandOf(this.commands, topic);
    if (!found) return { failure: this.commands.size > 0 ? 'There is no such command.' : 'The list of commands is not available.' };
    const all = found.subcommands.size > 0 ? [...found.subcommands.values()] : [found];
    return { text: all.map((one) => `${usage(one)}\n  ${one.summary}`).join('\n') };
  }
}
