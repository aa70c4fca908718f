// The controls and the list of a `Tail`.
import { h, type Child } from '../view/elements.js';
import { icon } from '../view/icons.js';
import { clock, num } from '../view/text.js';
import { button } from './buttons.js';
import { acts, dialog } from './dialogs.js';
import { explain, refusal } from './failures.js';
import { plainInput } from './fields.js';
import { blank, bones } from './panels.js';
import { MAX_LINES, type Entry, type Line, type Tail } from './tail.js';
import { copy } from './toasts.js';

/** A row is one line high, so more text would only slow down the layout. */
const ROW_LENGTH = 300;

export interface TailWords {
  /** What the lines are, in the plural and in lower case. */
  readonly name: string;
  readonly columns: readonly [source: string, text: string];
  /** Stands in place of the list while the stream is stopped. */
  readonly idle: Child;
}

export function tailView(tail: Tail, words: TailWords): Child {
  const shown = tail.shown;
  const isStopped = tail.state === 'stopped';
  return [
    tail.failure !== null && h('div.in', refusal(`The ${words.name} can’t be shown.`, explain(tail.failure))),
    (!isStopped || shown.length > 0 || tail.filter !== '') && tools(tail, words),
    shown.length > 0 ? list(shown, words) : isStopped ? tail.failure === null && words.idle : nothing(tail, words),
  ];
}

const tools = (tail: Tail, { name }: TailWords): HTMLElement => h('div.tail-tools', { key: 'tools' },
  h('div.seek', icon('search'), plainInput(`filter-${name}`, '', (text) => tail.search(text),
    { type: 'search', placeholder: 'Filter…', 'aria-label': `Filter the ${name}` })),
  button(tail.isPaused ? 'Resume' : 'Pause',
    { mark: tail.isPaused ? 'play' : 'pause', disabled: tail.state === 'stopped', onclick: () => tail.togglePause() }),
  button('Clear', { kind: 'quiet', onclick: () => tail.clear() }),
  h('span.push.dim', { role: tail.state !== 'live' && 'status' }, describe(tail)));

function describe(tail: Tail): string {
  switch (tail.state) {
    case 'stopped': return 'Stopped';
    case 'opening': return 'Connecting…';
    case 'lost': return 'Connection lost. Retrying…';
    case 'flooded': return 'Skipping: too much is arriving';
    case 'live':
      if (tail.isPaused) return `Paused, ${num(tail.waiting)} new`;
      return `Live, ${tail.rate > 0 ? `${num(tail.rate)} per second, ` : ''}keeping the last ${MAX_LINES}`;
  }
}

function nothing(tail: Tail, { name }: TailWords): HTMLElement {
  if (tail.state === 'opening') return bones(3);
  return tail.filter === '' ? blank('wait', `No ${name} yet`) : blank('search', `No ${name} match the filter yet`);
}

const list = (entries: readonly Entry[], { name, columns }: TailWords): HTMLElement =>
  h('ol.tail', { key: 'lines', tabindex: 0, 'aria-label': `The ${name}, newest first` },
    h('li.cols', { 'aria-hidden': 'true', key: 'columns' }, ['Time', ...columns].map((column) => h('span', column))),
    entries.map((entry) => ('gap' in entry
      ? h('li.gap', { key: entry.id }, icon('warn'), entry.gap)
      : h('li', { key: entry.id },
        h('span.num.dim', timeOf(entry)),
        h('span.mono.clip', h('bdi', entry.source)),
        h('button.mono.clip', { type: 'button', 'data-row': true, onclick: () => show(entry, columns[1]) },
          entry.text === '' ? h('i.dim', 'empty') : h('bdi', entry.text.slice(0, ROW_LENGTH)))))));

const timeOf = ({ time }: Line): string => `${time.toTimeString().slice(0, 8)}.${String(time.getMilliseconds()).padStart(3, '0')}`;

function show(line: Line, title: string): void {
  dialog(title, (close) => [
    h('p', h('code', h('bdi', line.source)), ` at ${clock(line.time)}`),
    h('pre.tail-text', line.text),
    acts(button('Copy', { mark: 'copy', onclick: () => void copy(line.text, title) }),
      button('Close', { onclick: close, autofocus: true })),
  ], { wide: true });
}
