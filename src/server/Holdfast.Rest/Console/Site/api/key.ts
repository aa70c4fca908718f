// Keys hold any bytes. Here each character of a key is one of its bytes, so keys compare, begin and are cut as they are in the cluster.

declare const bytes: unique symbol;
export type Key = string & { readonly [bytes]: true };

/** The key that begins all others. */
export const NO_KEY = '' as Key;

const isAscii = (text: string): boolean => !/[^\0-\x7f]/.test(text);
const strict = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

export function bytesOf(key: Key): Uint8Array<ArrayBuffer> {
  // Uint8Array.from takes seconds for the megabytes that an element may have.
  const bytes = new Uint8Array(key.length);
  for (let at = 0; at < key.length; at++) bytes[at] = key.charCodeAt(at);
  return bytes;
}

export function keyOfBytes(bytes: Uint8Array): Key {
  let key = '';
  for (const byte of bytes) key += String.fromCharCode(byte);
  return key as Key;
}

export const keyOf = (text: string): Key => (isAscii(text) ? text as Key : keyOfBytes(new TextEncoder().encode(text)));

/** The text that a key is; null when it is none. */
export function textOf(key: Key): string | null {
  if (isAscii(key)) return key;
  try {
    return strict.decode(bytesOf(key));
  } catch {
    return null;
  }
}

export const readKey = (text: string, encoding: string | null | undefined): Key => (encoding === 'base64' ? atob(text) as Key : keyOf(text));

/** Keys as parameters of a call, or of an address of this page: all as text, or all in base64 and then with `key_encoding`. */
export function keyParameters(keys: Readonly<Record<string, Key>>): Readonly<Record<string, string>> {
  const given = Object.entries(keys);
  const isText = given.every(([, key]) => textOf(key) !== null);
  return {
    ...Object.fromEntries(given.map(([name, key]) => [name, isText ? textOf(key)! : btoa(key)])),
    ...(!isText && { key_encoding: 'base64' }),
  };
}
