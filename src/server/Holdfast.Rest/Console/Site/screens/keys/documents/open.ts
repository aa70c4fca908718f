import type { Named } from '../../../api/commands.js';
import { readMatches, readSize, ROOT, type Matches } from '../../../api/documents.js';
import { readRevision } from '../../../api/keys.js';
import { Problem } from '../../../api/problem.js';

/** A larger document is read again only on request, because a path may visit all of it. */
const LIVE_BYTES = 256 * 1024;

export interface Selection {
  /** Changes whenever the text does. */
  readonly id: number;
  readonly path: string;
  readonly matches: Matches | 'too large';
  readonly loadedAt: Date;
}

let lastId = 0;

/** The JSON document that is open, and the part of it that is shown. */
export class OpenDocument {
  size = 0;
  /** The key's revision just before the selection was read. */
  revision: number | null = null;
  selection: Selection | null = null;
  typedPath = ROOT;
  /** Why the path could not be read. */
  fault: string | null = null;
  private wanted = { path: ROOT, isRead: false };

  /** `chosen` draws the document and reads it again. */
  constructor(readonly of: Named, private readonly chosen: () => void) { }

  get isLive(): boolean {
    return this.size <= LIVE_BYTES;
  }

  /** Shows another path, or reloads the current one. */
  show(path = this.wanted.path): void {
    this.wanted = { path, isRead: false };
    this.chosen();
  }

  async read(signal: AbortSignal): Promise<void> {
    this.size = await readSize(this.of, ROOT, { signal });
    const { wanted } = this;
    if (wanted.isRead && (!this.isLive || this.fault !== null)) return;
    const revision = await readRevision(this.of.key, signal);
    this.fault = wanted.path.startsWith(ROOT) ? await this.select(wanted.path, signal) : 'Enter a path that begins with $.';
    if (this.fault !== null) this.selection = null;
    [this.revision, wanted.isRead] = [revision, true];
  }

  /** Returns the server's error if it refuses the path. */
  private async select(path: string, signal: AbortSignal): Promise<string | null> {
    try {
      const matches = await readMatches(this.of, path, { signal });
      const old = this.selection;
      const id = old && replyOf(old.matches) === replyOf(matches) ? old.id : ++lastId;
      this.selection = { id, path, matches, loadedAt: new Date() };
      return null;
    } catch (failure) {
      if (failure instanceof Problem && failure.code === 'ERR') return failure.detail;
      throw failure;
    }
  }
}

const replyOf = (matches: Selection['matches']): string | null => (matches === 'too large' ? null : matches.reply);
