// Which node the page asks. It begins with the one that it came from, and goes on with another when that one is gone.

/** The node that this page came from. A proxy in front of it may have put it below a path of its own. */
export const home = new URL('..', document.baseURI).href;

const bases = [home];
let asked = 0;
let token: string | null = null;

export const currentBase = (): string => bases[asked] ?? home;
export const countOfBases = (): number => bases.length;

export const baseOf = (address: string): string => `${location.protocol}//${address}/`;

/** Learns where the other nodes are. */
export function learnBases(addresses: readonly string[]): void {
  const current = currentBase();
  bases.splice(1, bases.length, ...addresses.map(baseOf).filter((base) => base !== home));
  asked = Math.max(0, bases.indexOf(current));
}

/** Goes on with the next node, unless another call has moved on already. */
export function leaveBase(left: string): void {
  if (currentBase() === left) asked = (asked + 1) % bases.length;
}

export function returnHome(): void {
  asked = 0;
}

/** Other nodes don't get this page's cookie. The token stands in for it; it is short-lived, and scripts elsewhere can't read it. */
export function keepToken(next: string | null): void {
  token = next;
}

export const credentialsFor = (base: string): Readonly<Record<string, string>> =>
  base === home || token === null ? {} : { Authorization: `Bearer ${token}` };
