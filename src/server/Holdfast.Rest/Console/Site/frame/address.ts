/** The part of the address that says what the page shows: `#/keys?prefix=users/&key=users/42/name`. */
export function address(): { readonly path: string; readonly ask: URLSearchParams } {
  const [path = '', query = ''] = location.hash.replace(/^#\/?/, '').split('?', 2);
  return { path: path || 'overview', ask: new URLSearchParams(query) };
}

/** Changes the address without a step that "back" would undo. */
export function replaceAddress(hash: string): void {
  history.replaceState(null, '', hash);
}
