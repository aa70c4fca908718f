// "What uses the memory?" The analysis starts on request, and stops when the screen is left.
import { analyzeMemory, type MemoryReport } from '../../api/diagnostics.js';
import { Problem } from '../../api/problem.js';
import type { Page, Screen } from '../../frame/page.js';
import { refused } from '../../frame/rights.js';
import { button } from '../../parts/buttons.js';
import { explain, refusal } from '../../parts/failures.js';
import { bar, blank, bones, head } from '../../parts/panels.js';
import { h, type Child } from '../../view/elements.js';
import { clock, percent, plural } from '../../view/text.js';
import { prefixTable } from './prefixes.js';
import { largestKeys, summary, typeTable } from './summary.js';

/** Outlives the screen, so that opening a key doesn't lose the report. It is shown only to the user who requested it. */
let last: { readonly user: string; readonly time: Date; readonly report: MemoryReport } | null = null;

export function memory(page: Page): Screen {
  const prefixes = prefixTable(() => page.redraw());
  const largest = largestKeys(() => page.redraw());
  let running: AbortController | null = null;
  let failure: unknown = null;

  async function analyze(readsAll: boolean): Promise<void> {
    running = new AbortController();
    const signal = AbortSignal.any([page.end, running.signal]);
    const { user } = page.session;
    [last, failure] = [null, null];
    page.redraw();
    try {
      for await (const report of analyzeMemory(readsAll, signal)) {
        last = { user, time: new Date(), report };
        page.redraw();
      }
    } catch (caught) {
      if (!signal.aborted) failure = caught;
    }

    running = null;
    page.redraw();
  }

  // One button starts and stops, so that it keeps the focus.
  const actions = (): Child[] => [
    button('Measure all keys', { disabled: running !== null, onclick: () => void analyze(true) }),
    button(running ? 'Stop' : 'Analyze a sample', { kind: 'primary', onclick: () => (running ? running.abort() : void analyze(false)) }),
  ];

  function progress(report: MemoryReport | undefined): Child {
    const done = report?.progress ?? 0;
    return h('div.analyzing', { key: 'progress' }, bar(done, 'live'),
      h('span.dim.num', { role: 'status' }, `Analyzing: ${percent(done)}, ${plural(report?.measured_keys ?? 0, 'key')} measured`));
  }

  function nothing(report: MemoryReport | undefined): Child {
    if (running) return bones(6);
    if (report?.complete) {
      return blank('memory', report.total_keys === null ? 'No keys that you may read were found' : 'There are no keys');
    }

    return blank('memory', 'No analysis yet', 'A sample measures about 100,000 random keys from all databases, or all keys if there are '
      + 'fewer. Measuring all keys takes longer, but is exact and finds every large key. Both work in small steps with pauses, '
      + 'so that clients are not held up.');
  }

  function content(): Child {
    if (failure instanceof Problem && failure.code === 'forbidden') {
      return h('section.panel', refused(page.session, 'the memory analysis', '+scan +memory|usage'));
    }

    const shown = last?.user === page.session.user ? last : null;
    const report = shown?.report;
    return [
      failure !== null && h('div', { key: 'failure' }, refusal('The analysis failed.', explain(failure))),
      running && progress(report),
      shown && report?.types.length
        ? [summary(report, clock(shown.time)), prefixes(report), h('div.halves', typeTable(report), largest(report))]
        : h('section.panel', nothing(report)),
    ];
  }

  return {
    render: () => h('div.page',
      head('What uses the memory?', 'The size of the keys by prefix and type, as MEMORY USAGE counts it.', ...actions()), content()),
  };
}
