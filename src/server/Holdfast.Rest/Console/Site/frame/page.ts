import type { Session } from '../api/session.js';
import type { Cluster } from '../cluster/cluster.js';
import type { Child } from '../view/elements.js';

/** What a screen is given: where it stands, and what is known now. */
export interface Page {
  /** What the address asks for: `#/keys?prefix=users/` has `prefix`. */
  readonly ask: URLSearchParams;
  readonly cluster: Cluster;
  readonly session: Session;
  /** Draws the screen again, after something of its own has changed. */
  redraw(): void;
  /** Runs something again and again while the screen is open and the page is seen. */
  every(ms: number, run: () => void): void;
  /** Ends with the screen: for requests and listeners. */
  readonly end: AbortSignal;
}

/** One screen while it is open. `render` is called after each change, and what it gives replaces what is there in place (view/render.ts). */
export interface Screen {
  render(): Child;
  /** The address has changed, but not the screen. */
  moved?(): void;
  leave?(): void;
  /** Esc was pressed, in a field or not. Gives whether it was for something. */
  escape?(isWriting: boolean): boolean;
  /** The keys `e` and `p`. */
  edit?(): void;
  pause?(): void;
}

export type MakeScreen = (page: Page) => Screen;

/** An address within the console. Slashes and colons stay readable. */
export function link(screen: string, ask: Readonly<Record<string, string | number | undefined>> = {}): string {
  const query = new URLSearchParams();
  for (const [name, value] of Object.entries(ask)) if (value !== undefined && value !== '') query.set(name, String(value));
  const text = query.toString().replaceAll('%2F', '/').replaceAll('%3A', ':');
  return `#/${screen}${text && `?${text}`}`;
}
