// One entry with all its fields.
import type { Named } from '../../../api/commands.js';
import { readEntry, type Entry } from '../../../api/entries.js';
import type { Key } from '../../../api/key.js';
import { button } from '../../../parts/buttons.js';
import { acts, liveDialog } from '../../../parts/dialogs.js';
import { explain, refusal } from '../../../parts/failures.js';
import { bones } from '../../../parts/panels.js';
import { save } from '../../../parts/saving.js';
import { copy } from '../../../parts/toasts.js';
import { h, type Child } from '../../../view/elements.js';
import { bytes, clock, num, plural } from '../../../view/text.js';
import { readText } from '../formats/text.js';
import { contentOf, describe } from '../value/content.js';
import { fileName } from '../value/download.js';
import { FIRST_BYTES } from '../value/open.js';
import { textOfView, valueView } from '../value/view.js';
import { spelled } from './cells.js';
import { timeOf } from './ids.js';

const FIRST_FIELDS = 50;
/** Text up to here needs no box of its own. */
const SHORT_BYTES = 120;

/** Reads the entry unless it is `known`. */
export async function showEntry(of: Named, id: string, known?: Entry): Promise<void> {
  let content: () => Child = () => bones(3);
  const live = liveDialog(`Entry ${id}`, ({ close }) => () => [h('div.entry', content()), acts(button('Close', { onclick: close }))], { wide: true });
  const show = async (entry: Entry, most: number): Promise<void> => {
    const { fields, size } = entry;
    const drawn = await Promise.all(fields.slice(0, most).map(([name, value]) => fieldOf(name, value)));
    const time = timeOf(id);
    content = () => [
      h('p', `${plural(fields.length, 'field')}, ${bytes(size)}${time ? `, from ${clock(time)}` : ''}.`),
      h('dl', drawn.map((draw) => draw())),
      most < fields.length && h('p.row', `Showing the first ${num(most)}. `,
        button('Show more', { kind: 'small', onclick: () => void show(entry, most * 4) })),
    ];
    live.draw();
  };
  try {
    const entry = known ?? await readEntry(of, id);
    if (entry) return await show(entry, FIRST_FIELDS);
    content = () => h('p', 'This entry was deleted or trimmed. It stays pending until it is acknowledged or claimed.');
  } catch (failure) {
    content = () => refusal('This entry could not be read.', explain(failure));
  }

  live.draw();
}

/** A value is shown as that of a key is. */
export async function fieldOf(name: Key, value: Uint8Array<ArrayBuffer>): Promise<() => HTMLElement> {
  const line = (...what: readonly Child[]): HTMLElement => h('div', h('dt.mono', spelled(name)), h('dd', what));
  const short = value.length <= SHORT_BYTES ? readText(value) : null;
  if (short !== null) return () => line(short === '' ? h('span.dim', 'empty') : h('bdi.mono', short));
  const content = await contentOf({ key: name, bytes: value.subarray(0, FIRST_BYTES), size: value.length, revision: 0, expires: null, partition: null, isOld: false });
  const view = content.views.find((one) => one !== 'Image' || content.isWhole)!;
  return () => line(
    h('div.row', h('span.dim', `${describe(content)}, ${bytes(value.length)}`), h('span.row.push',
      content.isWhole && view !== 'Image' && button('Copy', { kind: 'quiet small', mark: 'copy', onclick: () => void copy(textOfView(content, view), 'Value') }),
      button('Download', { kind: 'quiet small', mark: 'load', onclick: () => save(new Blob([value]), fileName(name, content)) }))),
    valueView(content, view, !content.isWhole && `Showing the first ${bytes(content.bytes.length)}. Download the value to get all of it.`));
}
