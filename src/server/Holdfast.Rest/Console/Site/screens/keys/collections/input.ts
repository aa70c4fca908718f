// An element as it is typed into a form.
import type { NewElement } from '../../../api/edits.js';
import type { Element, KeyType } from '../../../api/elements.js';
import { bytesOf, keyOfBytes, type Key } from '../../../api/key.js';
import { expiryOf, KEPT, type ExpiryChoice } from '../editing/expiry.js';
import { bytesOfEdited, editableOf, PLAIN, type Editable } from '../editing/shape.js';

export interface ElementInput {
  readonly name: Editable;
  readonly value: Editable;
  readonly score: string;
  readonly expiry: ExpiryChoice;
  readonly end: NewElement['end'];
}

const EMPTY: Editable = { text: '', shape: PLAIN };
const SCORE = /^[+-]?(?:inf|(?:\d+(?:\.\d*)?|\.\d+)(?:e[+-]?\d+)?)$/i;

export const EMPTY_INPUT: ElementInput = { name: EMPTY, value: EMPTY, score: '', expiry: KEPT, end: 'tail' };

/** Nodes may send 17 digits. This is the shortest text for the same number. */
export const shortScore = (score: string): string => (score.endsWith('inf') ? score : String(Number(score)));

export const inputOf = (type: KeyType, { name, value }: Element): ElementInput => ({
  ...EMPTY_INPUT,
  name: editableOf(bytesOf(name)),
  ...(type === 'zset' ? { score: shortScore(value) } : { value: editableOf(bytesOf(value)) }),
});

/** The element that was typed; a text says what is wrong with the input. */
export function parseInput(type: KeyType, input: ElementInput): NewElement | string {
  const name = bytesOfEdited(input.name.text, input.name.shape);
  const value = type === 'hash' || type === 'stream' ? bytesOfEdited(input.value.text, input.value.shape) : new Uint8Array();
  const expires = expiryOf(input.expiry, null);
  const score = input.score.trim();
  if (typeof name === 'string') return name;
  if (typeof value === 'string') return value;
  if (typeof expires === 'string') return expires;
  if (type === 'zset' && !SCORE.test(score)) return 'Enter a score such as 10, -2.5, 1e6 or inf.';
  return {
    name: keyOfBytes(name),
    value: type === 'zset' ? score as Key : keyOfBytes(value),
    expires: input.expiry.choice === 'kept' ? 'keep' : expires,
    end: input.end,
  };
}

/** The part of an element that other clients can change in place. */
export const contentOf = (type: KeyType, { name, value }: Pick<Element, 'name' | 'value'>): Key =>
  (type === 'zset' ? shortScore(value) as Key : type === 'hash' ? value : name);
