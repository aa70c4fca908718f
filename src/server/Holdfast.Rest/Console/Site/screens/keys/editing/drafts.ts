// What was typed and not saved. It outlives the screen and a reload of the page, but not the tab: values may be secrets.
import type { Key } from '../../../api/key.js';
import { isLoginRequired } from '../../../api/problem.js';
import { now } from '../../../cluster/live.js';
import type { Page } from '../../../frame/page.js';
import type { ExpiryChoice } from './expiry.js';
import type { Shape } from './shape.js';

export interface Draft {
  readonly key: Key;
  readonly text: string;
  readonly shape: Shape;
  readonly expiry: ExpiryChoice;
  /** What it began from: the revision and its expiry; null: there was no such key. */
  readonly revision: number | null;
  readonly expires: number | null;
  readonly typed: number;
}

export class DraftStore<T> {
  private owner: string | null = null;
  private drafts = new Map<string, T>();

  /** `place` names its entry in the tab's storage. A draft replaces the one with the same `idOf`. */
  constructor(private readonly place: string, private readonly idOf: (draft: T) => string) {
    addEventListener('pagehide', () => this.store());
    addEventListener('beforeunload', (event) => this.warn(event));
  }

  all(page: Page): readonly T[] {
    return [...this.open(page).values()];
  }

  find(page: Page, id: string): T | null {
    return this.open(page).get(id) ?? null;
  }

  keep(page: Page, draft: T): void {
    this.open(page).set(this.idOf(draft), draft);
  }

  drop(page: Page, id: string): void {
    this.open(page).delete(id);
  }

  /** Others who log in to the same tab don't get them. */
  private open({ cluster, session }: Page): Map<string, T> {
    const owner = `${session.user} ${cluster.about.id}`;
    if (this.owner !== owner) {
      this.owner = owner;
      this.drafts = new Map(this.read().map((draft) => [this.idOf(draft), draft]));
    }

    return this.drafts;
  }

  private read(): readonly T[] {
    try {
      const kept = JSON.parse(sessionStorage.getItem(this.place) ?? 'null') as { owner: string; drafts: readonly T[] } | null;
      return kept?.owner === this.owner ? kept.drafts : [];
    } catch {
      return [];
    }
  }

  /** The browser asks before it closes the tab. Not when the page loads itself again to log in: then they are there afterwards. */
  private warn(event: Event): void {
    if (this.drafts.size > 0 && !isLoginRequired(now().failure)) event.preventDefault();
  }

  private store(): void {
    const { place, owner, drafts } = this;
    // The stored drafts have not been read yet.
    if (owner === null) return;
    try {
      if (drafts.size > 0) sessionStorage.setItem(place, JSON.stringify({ owner, drafts: [...drafts.values()] }));
      else sessionStorage.removeItem(place);
    } catch {
      // More than the browser keeps.
    }
  }
}

export const valueDrafts = new DraftStore<Draft>('holdfast.drafts', ({ key }) => key);
