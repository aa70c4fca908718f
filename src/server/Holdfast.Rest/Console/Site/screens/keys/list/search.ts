import { NO_KEY, type Key } from '../../../api/key.js';
import { countKeys } from '../../../api/keys.js';
import { plainInput } from '../../../parts/fields.js';
import { findPrefix, spellName } from '../../../parts/keynames.js';
import { h } from '../../../view/elements.js';
import { icon } from '../../../view/icons.js';

const PAUSE_MS = 150;

export interface SearchActions {
  /** The field has another prefix, and its reader has paused. */
  seek(prefix: Key): void;
  /** Enter, or the arrow down to the rows. */
  enter(): void;
  descend(): void;
}

/** The field in which a prefix or a key is typed. */
export class Search {
  private typed = '';
  /** What was there before it was typed in. */
  private before = NO_KEY;
  private timer = 0;

  constructor(private readonly actions: SearchActions, private readonly end: AbortSignal) { }

  /** Shows a prefix that was chosen elsewhere. */
  show(prefix: Key): void {
    clearTimeout(this.timer);
    this.typed = spellName(prefix);
    this.before = prefix;
  }

  render(): HTMLElement {
    return h('div.seek', { key: 'search' }, icon('search'), plainInput('keys-prefix', this.typed, (text) => this.type(text), {
      type: 'search',
      placeholder: 'Prefix or key, such as users/42/',
      'aria-label': 'Prefix or key',
      'data-search': true,
      onkeydown: (event: KeyboardEvent) => this.press(event),
    }), h('kbd', { 'aria-hidden': 'true' }, '/'));
  }

  private type(text: string): void {
    this.typed = text;
    clearTimeout(this.timer);
    this.timer = setTimeout(() => void this.seek(), PAUSE_MS);
  }

  private press(event: KeyboardEvent): void {
    // Browsers empty such a field by this key. Here it only leaves it.
    if (event.key === 'Escape') event.preventDefault();
    if (event.key !== 'ArrowDown' && event.key !== 'Enter') return;
    event.preventDefault();
    void this.seek(event.key === 'Enter' ? this.actions.enter : this.actions.descend);
  }

  private async seek(next?: () => void): Promise<void> {
    clearTimeout(this.timer);
    const { typed, before, end } = this;
    const prefix = await findPrefix(typed, before, async (one) => (await countKeys(one, 1, { signal: end })).keys);
    if (typed !== this.typed || before !== this.before || end.aborted) return;
    this.actions.seek(prefix);
    next?.();
  }
}
