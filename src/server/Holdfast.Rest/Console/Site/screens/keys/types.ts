import { DOCUMENT_TYPE } from '../../api/documents.js';
import type { KeyType } from '../../api/elements.js';

export const TYPE_NAMES: Readonly<Record<KeyType, string>> =
  { hash: 'hash', list: 'list', set: 'set', zset: 'sorted set', stream: 'stream' };

export const typeName = (type: string): string =>
  (type === DOCUMENT_TYPE ? 'JSON' : (TYPE_NAMES as Partial<Record<string, string>>)[type] ?? type);

/** What the two parts of an element are called. */
export const PART_NAMES: Readonly<Record<KeyType, { readonly name: string; readonly value?: string }>> = {
  hash: { name: 'Field', value: 'Value' },
  list: { name: 'Element' },
  set: { name: 'Member' },
  zset: { name: 'Member', value: 'Score' },
  stream: { name: 'Field', value: 'Value' },
};

/** `field`, `element` or `member`. */
export const nounOf = (type: KeyType): string => PART_NAMES[type].name.toLowerCase();
