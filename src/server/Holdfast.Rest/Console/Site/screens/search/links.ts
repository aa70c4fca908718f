// The address holds the index and the query, so that results can be shared, and Back returns to them.
import { type Key, keyParameters, readKey } from '../../api/key.js';
import type { Query } from '../../api/search.js';
import { link } from '../../frame/page.js';

export const indexLink = (index: Key, query?: Query): string =>
  link('search', { ...keyParameters({ index }), query: query?.text, offset: query?.offset || undefined });

export function readIndexName(parameters: URLSearchParams): Key | null {
  const name = parameters.get('index');
  try {
    return name === null ? null : readKey(name, parameters.get('key_encoding'));
  } catch {
    return null; // Invalid base64.
  }
}

export const readQuery = (parameters: URLSearchParams): Query =>
  ({ text: parameters.get('query') ?? '', offset: Math.max(0, Number.parseInt(parameters.get('offset') ?? '', 10) || 0) });
