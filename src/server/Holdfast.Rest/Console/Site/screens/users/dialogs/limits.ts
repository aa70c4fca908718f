import { changeUser, type Limits, type User } from '../../../api/users.js';
import { button } from '../../../parts/buttons.js';
import { acts, liveDialog } from '../../../parts/dialogs.js';
import { explain, refusal } from '../../../parts/failures.js';
import { field, plainInput } from '../../../parts/fields.js';
import { toast } from '../../../parts/toasts.js';
import { h, type Child } from '../../../view/elements.js';

const FIELDS: readonly (readonly [keyof Limits, string])[] = [['requests',
  'Requests per second'], ['bytes', 'Bytes per second'], ['connections', 'Connections']];
const UNITS: Readonly<Record<string, number>> = { '': 1, k: 1024, m: 1024 ** 2, g: 1024 ** 3 };

/** Reads 500, 1,500 or 1.5 MiB. Empty is no limit. Null for anything else, such as a decimal comma or a fraction without a unit. */
export function read(text: string): number | null {
  if (text.trim() === '') return 0;
  const [, number, unit = ''] = /^((?:[1-9]\d{0,2}(?:,\d{3})+|\d+)(?:\.\d+)?)\s*(?:bytes|([kmg])(?:i?b)?)?$/i.exec(text.trim()) ?? [];
  const exact = Number(number?.replaceAll(',', '')) * UNITS[unit.toLowerCase()]!;
  const value = unit === '' || exact < 1 ? exact : Math.round(exact);
  return Number.isSafeInteger(value) && (unit !== '' || !number?.includes('.')) ? value : null;
}

/** Exactly what is there, so that saving it again changes nothing. */
function write(value: number): string {
  const unit = Object.entries({ GiB: UNITS.g!, MiB: UNITS.m! }).find(([, size]) => value >= size && value % size === 0);
  return value === 0 ? '' : unit ? `${value / unit[1]} ${unit[0]}` : String(value);
}

/** What a user may take of each node. */
export function changeLimits(user: User, changed: () => void): void {
  const texts = Object.fromEntries(FIELDS.map(([id]) => [id, write(user.limits[id])])) as Record<keyof Limits, string>;
  let fault: Child = null;
  let isTried = false;

  const save = async (): Promise<void> => {
    isTried = true;
    fault = null;
    const [requests, most, connections] = FIELDS.map(([id]) => read(texts[id]));
    if (requests != null && most != null && connections != null) {
      try {
        await changeUser(user.name, { limits: { requests, bytes: most, connections } });
        opened.close();
        toast(`Limits of ${user.name} updated`);
        return changed();
      } catch (failure) {
        fault = refusal('Nothing was changed.', explain(failure));
      }
    }

    opened.draw();
  };
  const content = (): Child => [
    fault,
    h('p', 'Each node enforces the limits separately and rejects requests that exceed them. Leave a field empty for no limit.'),
    FIELDS.map(([id, title]) => field(title, plainInput(`limit-${id}`, texts[id], (text) => { texts[id] = text; }, { placeholder: 'no limit', autofocus: id === 'requests' }),
      { fault: isTried && read(texts[id]) === null ? 'Enter a whole number, or a size such as 1.5 MiB.' : null,
        hint: id === 'bytes' && 'Such as 10 MiB' })),
    acts(button('Cancel', { onclick: () => opened.close() }), button('Change the limits', { kind: 'primary', type: 'submit' })),
  ];
  const opened = liveDialog(`Limits of ${user.name}`, () => content, { submit: () => void save() });
}
