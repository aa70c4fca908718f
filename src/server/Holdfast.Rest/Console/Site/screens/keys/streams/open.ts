import type { Named } from '../../../api/commands.js';
import { NEWEST, rangeOf, readPage, type EntryPage, type Place } from '../../../api/entries.js';
import { readMembers, readSummary, type Group, type Members, type PendingPlace } from '../../../api/groups.js';

export type Part = 'entries' | 'groups';

/** A page of more bytes is read again only when somebody asks. */
const LIGHT_BYTES = 256 * 1024;
const FIRST_ROWS = 10;

/** The stream that is open: what of it is wanted, and what is known of that. */
export class OpenStream {
  part: Part = 'entries';
  length = 0;
  groups: readonly Group[] = [];
  page: EntryPage | null = null;
  /** When the page was read, if it isn't kept up to date. */
  stillSince: Date | null = null;
  members: Members | null = null;
  /** How many groups and consumers are shown. */
  readonly most = { groups: FIRST_ROWS, consumers: FIRST_ROWS };
  /** What is typed to go to an entry, and whether it was refused. */
  sought = { text: '', isWrong: false };
  private place = NEWEST;
  private isPageWanted = true;
  private pendingPlace: PendingPlace | null = null;

  /** `chosen` draws the stream and reads it again. */
  constructor(readonly of: Named, private readonly chosen: () => void) { }

  async read(signal: AbortSignal): Promise<void> {
    const { length, groups } = await readSummary(this.of, signal);
    if (this.part === 'groups') await this.readGroup(groups, signal);
    else if (this.isPageWanted || this.stillSince === null) await this.readEntries(signal);
    [this.length, this.groups] = [length, groups];
  }

  show(part: Part): void {
    this.part = part;
    // What was read before has not been kept up to date.
    [this.page, this.members] = [null, null];
    this.goTo();
  }

  /** Shows the entries from a place on, or the same ones anew. */
  goTo(place: Place = this.place): void {
    [this.place, this.isPageWanted] = [place, true];
    this.chosen();
  }

  showPending(place: PendingPlace): void {
    this.pendingPlace = place;
    this.chosen();
  }

  showMore(rows: 'groups' | 'consumers'): void {
    this.most[rows] *= 4;
    this.chosen();
  }

  private async readEntries(signal: AbortSignal): Promise<void> {
    const { place } = this;
    [this.isPageWanted, this.stillSince] = [false, null];
    this.page = await readPage(rangeOf(this.of, signal), place);
    if (this.page.size > LIGHT_BYTES) this.stillSince = new Date();
    if (this.page.newer === null && this.place === place) this.place = NEWEST;
  }

  /** Until one is chosen, the group with the most pending entries is shown. */
  private async readGroup(groups: readonly Group[], signal: AbortSignal): Promise<void> {
    if (!groups.some(({ name }) => name === this.pendingPlace?.group)) {
      const [first] = groups.toSorted((a, b) => b.pending - a.pending);
      this.pendingPlace = first ? { group: first.name, consumer: null, after: null } : null;
    }

    this.members = this.pendingPlace && await readMembers(this.of, this.pendingPlace, signal);
  }
}
