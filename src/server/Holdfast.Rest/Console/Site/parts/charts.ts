import { h, svg } from '../view/elements.js';
import { span as duration } from '../view/text.js';

/** Figures over time, the oldest first; null where nothing was measured. */
export type Values = readonly (number | null)[];

export interface ChartOptions {
  readonly title: string;
  readonly series: readonly { readonly name: string; readonly values: Values }[];
  readonly format: (value: number) => string;
  readonly unit?: string;
  /** A fixed upper end, such as a limit. */
  readonly top?: number;
  /** How much time it shows, in ms. */
  readonly spanMs: number;
  /** Stands beside the figure when there is one series. */
  readonly note?: string;
  /** When its last figures are from, if that isn't now. */
  readonly end?: string | null;
  readonly marks?: readonly Mark[];
}

/** What happened when, from 0, the oldest, to 1. */
export interface Mark {
  readonly at: number;
  readonly text: string;
}

function line(values: Values, top: number): string {
  let path = '';
  let isDown = false;
  values.forEach((value, at) => {
    if (value !== null) path += `${isDown ? 'L' : 'M'}${(at / (values.length - 1) * 100).toFixed(2)} ${(100 - value / top * 100).toFixed(2)}`;
    isDown = value !== null;
  });
  return path;
}

const box = (name: string, ...parts: readonly SVGElement[]): SVGElement =>
  svg('svg', { class: name, viewBox: '0 0 100 100', preserveAspectRatio: 'none', 'aria-hidden': 'true' }, ...parts);

/** The next round number: 1, 2, 4, 5 or 8 times a power of ten. */
function roundUp(most: number): number {
  if (most <= 0) return 1;
  const power = 10 ** Math.floor(Math.log10(most));
  return power * ([1, 2, 4, 5, 8].find((step) => step * power >= most) ?? 10);
}

const mostOf = (values: Values): number => Math.max(0, ...values.map((value) => value ?? 0));

export const spark = (values: Values): SVGElement => box('spark', svg('path', { d: line(values, mostOf(values) * 1.1 || 1) }));

/** One or two figures over time. Each is named where its value of now stands, so there is no legend to look up; pointing at a moment shows those of that moment. */
export function chart({ title, series, format, unit = '', marks = [], top, spanMs, note = '', end = null }: ChartOptions): HTMLElement {
  const before = end === null ? 'ago' : 'earlier';
  const most = Math.max(...series.map((one) => mostOf(one.values)));
  const high = top ?? roundUp(most * 1.05);
  // Without a figure above zero there is no scale to read.
  const ticks = top !== undefined || most > 0 ? [high, high / 2].map((value) => format(value).replace(/\.0$/, '')) : [];
  const say = (value: number | null | undefined): string => (value === null || value === undefined ? '–' : format(value));
  // The elements that are on the page may be those of an earlier drawing, so they are looked up.
  const point = (event: Event, x: number | null): void => {
    const figure = (event.currentTarget as Element).closest('figure')!;
    const hair = figure.querySelector<HTMLElement>('.hair')!;
    hair.hidden = x === null;
    hair.style.left = `${(x ?? 0) * 100}%`;
    figure.querySelector('h3')!.textContent = x === null ? title : `${title}, ${duration((1 - x) * spanMs)} ${before}`;
    figure.querySelectorAll('.now > span').forEach((place, at) => {
      const values = series[at]!.values;
      place.textContent = say(values.at(x === null ? -1 : Math.round(x * (values.length - 1))));
    });
  };
  const follow = (event: PointerEvent): void => {
    const area = (event.currentTarget as Element).getBoundingClientRect();
    point(event, Math.min(1, Math.max(0, (event.clientX - area.left) / area.width)));
  };

  const first = series[0]!.values;
  const isWhole = first.length > 0 && !first.includes(null);
  const grid = [0, 50, 100].map((y) => svg('line', { class: 'grid', x1: 0, x2: 100, y1: y, y2: y, 'vector-effect': 'non-scaling-stroke' }));
  const area = svg('path', { class: 'area', d: isWhole ? `${line(first, high)}L100 100L0 100Z` : '' });
  const lines = series.map((one, at) => svg('path', { class: at ? 'second' : '', d: line(one.values, high) }));
  return h('figure.chart', { 'aria-label': `${title}: ${series.map((one) => `${one.name} ${say(one.values.at(-1))}${unit}`).join(', ')}` },
    h('figcaption', h('h3', title), series.map((one, at) => h('span.now.num', { class: series.length === 1 ? 'only' : at ? 'second' : '' },
      h('span', say(one.values.at(-1))), h('small', `${unit} ${series.length === 1 ? note : one.name}`)))),
    // The labels stand beside and above the plot, where no line can cross them.
    h('div.plotted',
      h('div.marks', marks.map((mark) => h('span', { class: mark.at > 0.5 && 'flip', style: { '--at': `${mark.at * 100}%` } }, mark.text))),
      h('div.scale.num', ticks.map((text, at) => (at === 0 || text !== ticks[0]) && h('span', text))),
      h('div.plot', { 'data-hold': true, onpointermove: follow, onpointerleave: (event: PointerEvent) => point(event, null) },
        box('', ...grid, area, ...lines),
        marks.map((mark) => h('div.mark', { style: { left: `${mark.at * 100}%` } })),
        h('div.hair', { hidden: true }))),
    h('div.axis', h('span', `${duration(spanMs)} ${before}`), h('span', end ?? 'now')));
}
