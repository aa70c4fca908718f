import { named } from '../../../api/commands.js';
import { DOCUMENT_TYPE } from '../../../api/documents.js';
import { isCollection, readKind, type Collection } from '../../../api/elements.js';
import type { Key } from '../../../api/key.js';
import { readNewer, readValue, type Stored } from '../../../api/keys.js';
import { Problem } from '../../../api/problem.js';
import { OpenCollection } from '../collections/open.js';
import { OpenDocument } from '../documents/open.js';
import { OpenStream } from '../streams/open.js';
import { contentOf, type Content } from './content.js';

/** As much is read of a value at first. */
export const FIRST_BYTES = 64 * 1024;
/** Up to here a value can be shown as a whole. Larger ones are for other programs. */
export const MOST_BYTES = 4 * 1024 * 1024;
/** Images say nothing by their beginning, so small ones are read at once. */
const SMALL_IMAGE_BYTES = 1024 * 1024;

/** The key that is open, and what is known of it now. */
export class OpenKey {
  content: Content | null = null;
  /** What it holds where that is no string. */
  collection: OpenCollection | null = null;
  stream: OpenStream | null = null;
  json: OpenDocument | null = null;
  /** The name of the key's type, if the console has no view for it. */
  otherType: string | null = null;
  /** When either of these expires; null: never. */
  expires: number | null = null;
  /** Whether there is no such key. */
  isAbsent = false;
  /** Why it could not be read the last time, and when it could. */
  failure: unknown = null;
  heard = new Date();
  isReading = false;
  private isWantedAgain = false;
  private most = FIRST_BYTES;
  private readonly end = new AbortController();

  constructor(readonly key: Key, private readonly changed: () => void) { }

  /** Whether the user may not read it. Asking again would only fill the logs. */
  get isRefused(): boolean {
    return this.failure instanceof Problem && this.failure.status === 403;
  }

  get revision(): number | null {
    return this.content?.stored.revision ?? null;
  }

  /** Reads the key, or what changed since. */
  async read(isAll = false): Promise<void> {
    if (this.isReading) return;
    this.isReading = true;
    const { content } = this;
    if (isAll) this.most = MOST_BYTES;
    try {
      const has = content !== null && content.stored.bytes.length >= Math.min(content.stored.size, this.most);
      const options = { first: this.most, signal: this.end.signal };
      const answer = has ? await readNewer(this.key, content.stored.revision, options) : await readValue(this.key, options);
      if (answer !== 'unchanged') await this.take(answer);
      this.said();
    } catch (failure) {
      if (failure instanceof Problem && failure.code === 'wrong-type') await this.readElements();
      else this.failure = failure;
    }

    this.isReading = false;
    if (this.end.signal.aborted) return;
    this.changed();
    if (this.wantsAll) await this.read(true);
    else if (this.isWantedAgain) await this.readAgain();
  }

  /** Reads the key after something was chosen or written, which a read that is under way may miss. */
  async readAgain(): Promise<void> {
    this.isWantedAgain = this.isReading;
    await this.read();
  }

  /** Shows what the key holds now, unless something newer is shown already: answers may overtake each other. */
  async take(now: Stored | null): Promise<void> {
    const shown = this.content;
    const isKnown = shown !== null && now !== null
      && (shown.stored.revision > now.revision || (shown.stored.revision === now.revision && shown.stored.bytes.length === now.bytes.length));
    this.content = isKnown ? { ...shown, stored: { ...shown.stored, isOld: now.isOld } } : now && await contentOf(now);
    this.isAbsent = now === null;
    this.collection?.stop();
    [this.collection, this.stream, this.json, this.otherType] = [null, null, null, null];
  }

  close(): void {
    this.end.abort();
    this.collection?.stop();
  }

  private chosen(): void {
    void this.readAgain();
    this.changed();
  }

  private said(): void {
    this.failure = null;
    this.heard = new Date();
  }

  private async readElements(): Promise<void> {
    try {
      const { signal } = this.end;
      const of = named(this.key);
      const kind = await readKind(of, signal);
      const stream = kind?.type === 'stream' ? this.stream ?? new OpenStream(of, () => this.chosen()) : null;
      await stream?.read(signal);
      const json = kind?.type === DOCUMENT_TYPE ? this.json ?? new OpenDocument(of, () => this.chosen()) : null;
      await json?.read(signal);
      const collection = kind && isCollection(kind.type) ? this.collectionOf({ ...of, type: kind.type }) : null;
      await collection?.refresh(signal);
      if (collection !== this.collection) this.collection?.stop();
      [this.collection, this.stream, this.json, this.expires] = [collection, stream, json, kind?.expires ?? null];
      [this.content, this.isAbsent, this.otherType] = [null, kind === null, collection ?? stream ?? json ? null : kind?.type ?? null];
      this.said();
    } catch (failure) {
      this.failure = failure;
    }
  }

  private collectionOf(of: Collection): OpenCollection {
    return this.collection?.of.type === of.type ? this.collection : new OpenCollection(of, this.changed);
  }

  private get wantsAll(): boolean {
    const { content } = this;
    return this.failure === null && content?.format === 'image' && content.packing === null && !content.isWhole && content.stored.size <= SMALL_IMAGE_BYTES;
  }
}
