import type { CollectionType, Element } from '../../../api/elements.js';
import type { Key } from '../../../api/key.js';
import { DraftStore } from '../editing/drafts.js';
import type { ElementInput } from './input.js';

export interface ElementDraft {
  readonly id: string;
  readonly key: Key;
  readonly type: CollectionType;
  /** The element that the edit is based on; null for a new one. */
  readonly seen: Element | null;
  readonly input: ElementInput;
  readonly typed: number;
}

/** The index of a list's element can change, so it is used only to tell equal elements apart. */
export const draftId = (key: Key, type: CollectionType, seen: Element | null): string =>
  JSON.stringify([key, type, seen?.name, seen?.surroundings?.isRepeated && seen.index]);

export const elementDrafts = new DraftStore<ElementDraft>('holdfast.element-drafts', ({ id }) => id);
