const strict = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

/** A value as text, its byte order mark included; null when it is none. `isCut`: it may end within a character. */
export function readText(bytes: Uint8Array, isCut = false): string | null {
  const text = decode(bytes) ?? (isCut ? decodeCut(bytes) : null);
  // Control characters make it something else, however valid they are.
  return text !== null && /[\0-\x08\x0b\x0c\x0e-\x1a\x1c-\x1f\x7f]/.test(text) ? null : text;
}

function decode(bytes: Uint8Array): string | null {
  try {
    return strict.decode(bytes);
  } catch {
    return null;
  }
}

function decodeCut(bytes: Uint8Array): string | null {
  for (let cut = 1; cut <= 3 && cut < bytes.length; cut++) {
    const text = decode(bytes.subarray(0, -cut));
    if (text !== null) return text;
  }

  return null;
}
