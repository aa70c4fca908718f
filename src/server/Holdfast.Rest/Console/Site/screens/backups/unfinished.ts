// Restores that the cluster remembers as started, but not as finished.
import { abandonRestores, resumeRestore } from '../../api/backups.js';
import type { Cluster } from '../../cluster/cluster.js';
import { button } from '../../parts/buttons.js';
import { acts, dialog, typed } from '../../parts/dialogs.js';
import { attempt, inset } from '../../parts/failures.js';
import { panel } from '../../parts/panels.js';
import { h, type Child } from '../../view/elements.js';
import { sentence } from '../../view/text.js';
import { describeFailure, describeResult } from './outcome.js';
import { isRunning, run } from './work.js';

export function unfinishedPanel({ problems, about }: Cluster, redraw: () => void, changed: () => void): Child {
  const unfinished = problems.filter(({ code }) => code === 'restore-unfinished');
  if (unfinished.length === 0 || isRunning('restore')) return null;

  const resume = async (): Promise<void> => {
    await run('restore', {
      start: resumeRestore,
      changed: redraw,
      tell: (result) => describeResult(result, result.cluster === about.id),
      explain: describeFailure,
    });
    changed();
  };
  const confirmResume = (): void => void dialog('Resume the restore?', (close) => [
    h('p', 'The latest unfinished restore runs again, with the same point in time and options. '
      + 'If it replaces keys, writes to them since the interruption are lost.'),
    acts(button('Cancel', { onclick: close }), button('Resume', { kind: 'primary', onclick: () => { close(); void resume(); } })),
  ]);
  const confirmAbandon = (): void => void dialog('Abandon the restore?', (close) => [
    h('p', 'The data stays partly restored, and the cluster forgets all unfinished restores.'),
    typed('abandon', 'Abandon', () => void attempt('Abandon the restore', abandonRestores).then(changed), close),
  ]);
  const tools = [
    button('Resume the restore…', { kind: 'small primary', onclick: confirmResume }),
    button('Abandon…', { kind: 'small', onclick: confirmAbandon }),
  ];
  return panel('Unfinished restore', { text: 'It was interrupted, unless it is still running elsewhere.', tools },
    h('div.in.stack', unfinished.map(({ what }) => inset('warn', sentence(what)))));
}
