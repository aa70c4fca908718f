// Backups and restores that somebody asked for here. They go on while one looks at other screens, and end when the page is closed.
import type { Following, Progress } from '../../api/backups.js';
import { button, square } from '../../parts/buttons.js';
import { h, type Child } from '../../view/elements.js';
import { icon } from '../../view/icons.js';
import { num, rich, sentence } from '../../view/text.js';

export type WorkKind = 'backup' | 'preview' | 'restore';

interface Work {
  /** How far it is; null before the first word of that. */
  readonly progress: Progress | null;
  /** What came of it; null while it runs. */
  readonly outcome: { readonly isBad: boolean; text(): Child } | null;
  readonly stopping: AbortController;
}

const TITLES: Readonly<Record<WorkKind, string>> = { backup: 'Backing up.', preview: 'Counting the keys.', restore: 'Restoring.' };
const WORDS: Readonly<Record<string, string>> = { copying: 'Copied', checking: 'Verifying', restoring: 'Writing the keys' };

const works = new Map<WorkKind, Work>();

export const isRunning = (kind: WorkKind): boolean => works.get(kind)?.outcome === null;
export const forget = (kind: WorkKind): void => void works.delete(kind);

export interface Task<T> {
  readonly start: (following: Following) => Promise<T>;
  readonly changed: () => void;
  readonly tell: (result: T) => Child;
  readonly explain: (failure: unknown) => readonly [title: string, text: string];
}

/** Runs it, and keeps what came of it until that was read. Gives whether it went well. */
export async function run<T>(kind: WorkKind, { start, changed, tell, explain }: Task<T>): Promise<boolean> {
  const stopping = new AbortController();
  const show = (progress: Progress | null, outcome: Work['outcome']): void => {
    works.set(kind, { progress, outcome, stopping });
    changed();
  };
  show(null, null);
  addEventListener('beforeunload', warn);
  try {
    const result = await start({ signal: stopping.signal, told: (progress) => show(progress, null) });
    show(null, { isBad: false, text: () => tell(result) });
    return true;
  } catch (failure) {
    const [title, text] = explain(stopping.signal.aborted ? new Error('You stopped it.') : failure);
    show(null, { isBad: true, text: () => [h('b', `${title} `), rich(text)] });
    return false;
  } finally {
    if (!isRunning('backup') && !isRunning('restore')) removeEventListener('beforeunload', warn);
  }
}

/** How far it is, or what came of it until `close`; nothing when there is none. */
export function showWork(kind: WorkKind, close?: () => void): Child {
  const work = works.get(kind);
  if (!work) return null;
  if (work.outcome) {
    const { isBad, text } = work.outcome;
    return h('div.inset', { key: `${kind} ended`, class: isBad && 'bad', role: isBad ? 'alert' : 'status' }, icon(isBad ? 'bad' : 'ok'), h('span', text()),
      close && square('Close this note', 'close', { kind: 'quiet small', onclick: () => { forget(kind); close(); } }));
  }

  return h('div.inset', { key: kind, role: 'status' }, icon('wait'), h('span', h('b', `${TITLES[kind]} `), describe(work.progress), ' Keep this page open until it is done.'),
    button('Stop', { kind: 'small', onclick: () => work.stopping.abort() }));
}

function describe(progress: Progress | null): string {
  if (!progress || progress.doing === 'starting') return 'Starting.';
  const { doing, done, of, unit } = progress;
  return `${WORDS[doing] ?? sentence(doing).slice(0, -1)}: ${num(done)}${of === undefined ? '' : ` of ${num(of)}`} ${unit === 'pairs' ? 'keys' : unit}.`;
}

const warn = (event: Event): void => event.preventDefault();
