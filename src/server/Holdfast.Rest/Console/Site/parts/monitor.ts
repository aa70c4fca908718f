// A panel with the Redis commands of all clients, as MONITOR reports them.
import type { Schemas } from '../api/types.js';
import type { Page } from '../frame/page.js';
import { locked, may } from '../frame/rights.js';
import { h } from '../view/elements.js';
import { num } from '../view/text.js';
import { button } from './buttons.js';
import { panel } from './panels.js';
import { excerpt, Tail, type Line } from './tail.js';
import { tailView } from './tailview.js';

/** A monitor slows down every node, so a forgotten tab must not keep one running. */
const MAX_MINUTES = 10;
const MAX_ARGUMENTS = 32;
const MAX_ARGUMENT_LENGTH = 256;

export interface MonitorPanel {
  render(): HTMLElement;
  /** For the key `p` (`Screen.pause`). */
  pause(): void;
}

/** Create it once per screen, and call `render` from the screen's. It starts on request, and stops when the screen is left. */
export function monitorPanel(page: Page): MonitorPanel {
  const tail = new Tail(page, parse);
  let deadline = 0;
  const start = (): void => {
    if (tail.shown.length > 0) tail.note('The monitor was not running here.');
    void tail.start('v1/monitor');
    clearTimeout(deadline);
    deadline = setTimeout(() => {
      if (tail.state === 'stopped') return;
      tail.note(`The monitor stopped after ${MAX_MINUTES} minutes.`);
      tail.stop();
    }, MAX_MINUTES * 60_000);
  };
  page.end.addEventListener('abort', () => clearTimeout(deadline));

  const render = (): HTMLElement => {
    if (!may(page.session, 'monitor')) return panel('Live commands', {}, h('div.in', locked(page.session, 'run MONITOR')));
    const tools = tail.state === 'stopped'
      ? button('Start monitoring', { mark: 'play', onclick: start })
      : button('Stop monitoring', { kind: 'primary', onclick: () => tail.stop() });
    const idle = h('p.in.dim', 'Shows the Redis commands of all clients as they arrive. '
      + `Monitoring slows down a busy cluster, so it stops after ${MAX_MINUTES} minutes, or when you leave this screen.`);
    return panel('Live commands', { tools }, tailView(tail, { name: 'commands', columns: ['Client', 'Command'], idle }));
  };
  return { render, pause: () => tail.togglePause() };
}

function parse(data: string): Line {
  const { time_us: micros, database, client, command, encoding } = JSON.parse(data) as Schemas['MonitoredCommand'];
  const words = command.slice(0, MAX_ARGUMENTS).map((word) => quoted(excerpt(word, encoding, MAX_ARGUMENT_LENGTH)));
  if (command.length > MAX_ARGUMENTS) words.push(`(and ${num(command.length - MAX_ARGUMENTS)} more)`);
  return { time: new Date(micros / 1000), source: database === 0 ? client : `${client} db${database}`, text: words.join(' ') };
}

const quoted = (word: string): string => (word === '' || /\s/.test(word) ? `"${word.replaceAll('"', '\\"')}"` : word);
