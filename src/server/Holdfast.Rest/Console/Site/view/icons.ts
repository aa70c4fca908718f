import { svg } from './elements.js';

/** Drawn on a grid of 16. */
const PATHS = {
  overview: 'M1.5 8.5h3l2-5 3 9 2-4h3',
  keys: 'M10.5 9.5a4 4 0 1 0-3.8-2.8L2 11.4V14h2.6v-1.7h1.7v-1.7h1.2l1-1M11.5 4.8v0',
  etcd: 'M8 1.75 13.5 4.9v6.2L8 14.25 2.5 11.1V4.9zM6 8h0M10 8h0',
  commands: 'M2.5 4l4 4-4 4M8.5 12.5h5',
  changes: 'M2 4h8M2 8h12M2 12h5M11 12h3',
  partitions: 'M2 2.5h3v3H2zM6.5 2.5h3v3h-3zM11 2.5h3v3h-3zM2 10.5h3v3H2zM6.5 10.5h3v3h-3zM11 10.5h3v3h-3z',
  nodes: 'M2.5 2.5h11v4.5h-11zM2.5 9h11v4.5h-11zM5 4.75h0M5 11.25h0',
  users: 'M8 8a2.75 2.75 0 1 0 0-5.5A2.75 2.75 0 0 0 8 8zM2.75 13.75c.6-2.3 2.6-3.5 5.25-3.5s4.65 1.2 5.25 3.5',
  backups: 'M2 3h12v3H2zM3 6v7.5h10V6M6.5 8.75h3',
  events: 'M8 14A6 6 0 1 0 8 2a6 6 0 0 0 0 12zM8 4.75V8l2.25 1.5',
  slow: 'M3.2 13a6 6 0 1 1 9.6 0zM8 9.75l2.5-3.25',
  clients: 'M6 1.75v3M10 1.75v3M4 4.75h8V8a4 4 0 0 1-8 0zM8 12v2.25',
  channels: 'M8 8h0M5.5 5.5a3.5 3.5 0 0 0 0 5M10.5 5.5a3.5 3.5 0 0 1 0 5M3.4 3.4a6.5 6.5 0 0 0 0 9.2M12.6 3.4a6.5 6.5 0 0 1 0 9.2',
  memory: 'M1.75 4.5h12.5v6H1.75zM5 6.75v1.5M8 6.75v1.5M11 6.75v1.5M4 10.5v2M8 10.5v2M12 10.5v2',
  search: 'M7 11.5a4.5 4.5 0 1 0 0-9 4.5 4.5 0 0 0 0 9zM10.5 10.5 14 14',
  ok: 'M8 14.25A6.25 6.25 0 1 0 8 1.75a6.25 6.25 0 0 0 0 12.5zM5.25 8.25 7.25 10.25 10.9 6',
  warn: 'M8 2 14.75 13.75H1.25zM8 6.5v3.25M8 11.75v0',
  bad: 'M5.4 1.75h5.2l3.65 3.65v5.2l-3.65 3.65H5.4L1.75 10.6V5.4zM8 4.75v4M8 11.25v0',
  wait: 'M8 14A6 6 0 1 0 8 2a6 6 0 0 0 0 12zM5.5 8h0M8 8h0M10.5 8h0',
  copy: 'M5.5 5.5h8v8h-8zM10.5 5.5v-3h-8v8h3',
  load: 'M8 2v8M4.75 7 8 10.25 11.25 7M2.5 13.5h11',
  edit: 'M2.5 13.5l.7-3L10.7 3l2.3 2.3-7.5 7.5zM9.2 4.5l2.3 2.3',
  trash: 'M2.5 4h11M6 4V2.5h4V4M4 4l.7 9.5h6.6L12 4M6.75 6.5v4.5M9.25 6.5v4.5',
  plus: 'M8 3v10M3 8h10',
  close: 'M4 4l8 8M12 4l-8 8',
  menu: 'M2 4.5h12M2 8h12M2 11.5h12',
  pause: 'M5.5 3.5v9M10.5 3.5v9',
  play: 'M5 3l7.5 5L5 13z',
  folder: 'M1.75 12.75V3.25h4.5l1.5 1.75h6.5v7.75z',
  up: 'M8 13V3M4 7l4-4 4 4',
  back: 'M13 8H3M7 4 3 8l4 4',
  down: 'M4 6.25 8 10.25 12 6.25',
  lock: 'M3.5 7.5h9v6h-9zM5.5 7.5V5a2.5 2.5 0 0 1 5 0v2.5',
  leave: 'M9 3H3v10h6M7 8h7M11.5 5.5 14 8l-2.5 2.5',
};

export type IconName = keyof typeof PATHS;

export const icon = (name: IconName): SVGElement =>
  svg('svg', { class: 'icon', viewBox: '0 0 16 16', 'aria-hidden': 'true' }, svg('path', { d: PATHS[name] }));

/** Three strands that hold on to one ground. */
export const logo = (): SVGElement => svg('svg', { viewBox: '0 0 20 20', 'aria-hidden': 'true' },
  svg('path', { d: 'M10 2v9M10 11c0 3.5-2.5 4.2-5.5 5.5M10 11c0 3.5 2.5 4.2 5.5 5.5M10 11v6.5M4 18h12' }));
