// When a key expires, as one chooses it.
import { h, type Child } from '../../../view/elements.js';
import { clock } from '../../../view/text.js';

/** `kept`: as it is. `other`: as typed. Else so many milliseconds from the save on, or never. */
export interface ExpiryChoice {
  readonly choice: 'kept' | 'never' | 'other' | `${number}`;
  readonly typed: string;
}

export const KEPT: ExpiryChoice = { choice: 'kept', typed: '' };
export const NEVER: ExpiryChoice = { choice: 'never', typed: '' };

const UNITS: Readonly<Record<string, number>> = { ms: 1, s: 1000, m: 60_000, h: 3_600_000, d: 86_400_000 };
const SPANS: readonly (readonly [ExpiryChoice['choice'], string])[] =
  [['60000', 'In 1 minute'], ['3600000', 'In 1 hour'], ['86400000', 'In 1 day'], ['other', 'Custom duration…']];
/** Longer than anybody means, and still a time that a browser knows. */
const LONGEST_MS = 1e14;

/** When that is; a text says why it is no time. */
export function expiryOf({ choice, typed }: ExpiryChoice, now: number | null): number | null | string {
  if (choice === 'kept') return now;
  if (choice === 'never') return null;
  if (choice !== 'other') return Date.now() + Number(choice);
  const [, count, unit = ''] = /^\s*(\d+)\s*(ms|s|m|h|d)\s*$/.exec(typed) ?? [];
  const ms = Number(count) * (UNITS[unit] ?? 0);
  return ms > 0 && ms <= LONGEST_MS ? Date.now() + ms : 'Enter a duration such as 30s, 15m, 12h or 7d.';
}

/** `now`: when the key expires so far. `id` names the fields. */
export function expiryFields(id: string, chosen: ExpiryChoice, now: number | null, choose: (next: ExpiryChoice) => void): Child {
  const pick = (event: Event): void => choose({ ...chosen, choice: (event.target as HTMLSelectElement).value as ExpiryChoice['choice'] });
  const options = [...(now === null ? [] : [['kept',
    `Unchanged (${clock(new Date(now))})`] as const]), [now === null ? 'kept' : 'never', 'Never'] as const, ...SPANS];
  // Without an expiry there is nothing to keep but that.
  const value = now === null && chosen.choice === 'never' ? 'kept' : chosen.choice;
  return [
    h('span', h('select', { id, value, onchange: pick },
      options.map(([choice, text]) => h('option', { value: choice }, text)))),
    chosen.choice === 'other' && h('span', h('input', {
      key: `${id}-other`, value: chosen.typed, placeholder: '30s, 15m, 12h, 7d', 'aria-label': 'Expires after', size: 14,
      oninput: (event: Event) => choose({ ...chosen, typed: (event.target as HTMLInputElement).value }),
    })),
  ];
}
