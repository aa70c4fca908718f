import { addressOf, ask, type Question } from '../../../api/http.js';
import { currentBase, home } from '../../../api/nodes.js';
import { explain } from '../../../parts/failures.js';
import { save, saveFrom } from '../../../parts/saving.js';
import { toast } from '../../../parts/toasts.js';
import type { Key } from '../../../api/key.js';
import { spellName } from '../../../parts/keynames.js';
import { describe, type Content } from './content.js';

const ENDINGS: Readonly<Record<string, string>> = {
  JSON: 'json', text: 'txt', integer: 'txt', MessagePack: 'msgpack', 'PNG image': 'png', 'JPEG image': 'jpg', 'GIF image': 'gif', 'WebP image': 'webp', 'SVG image': 'svg',
};

/** Saves the answer to a call as a file. The browser writes it as it comes, unless the page has had to leave its node: then another one needs a header that only scripts send. */
export async function download(query: NonNullable<Question['query']>, name: string): Promise<void> {
  if (currentBase() === home) return saveFrom(addressOf(home, 'v1/kv', query), name);
  try {
    save(await (await ask('v1/kv', { query })).blob(), name);
  } catch (failure) {
    toast(`Download failed: ${explain(failure).replaceAll('`', '')}`);
  }
}

/** The last part of the key, with an ending that other programs know. */
export function fileName(key: Key, content: Content): string {
  const name = spellName(key).split(/[/:]/).filter(Boolean).at(-1)?.replace(/[^\p{L}\p{N}._ -]+/gu, '_').slice(-100) ?? 'value';
  const ending = content.packing === 'gzip' ? 'gz' : content.packing ? 'zz' : ENDINGS[describe(content)] ?? 'bin';
  return name.toLowerCase().endsWith(`.${ending}`) ? name : `${name}.${ending}`;
}
