// The point in time of a restore. It changes only when the user changes it, so that the request has the time that the dialog shows.
import type { Wish } from '../../api/backups.js';
import { choice } from '../../parts/buttons.js';
import { field, plainInput } from '../../parts/fields.js';
import { h, type Child } from '../../view/elements.js';
import { clock } from '../../view/text.js';
import type { Moments } from './moments.js';
import { fromField, toField, typedTime } from './times.js';

export type Moment = Pick<Wish, 'at' | 'point'>;
type Mode = 'fixed' | 'time' | 'ago';

export class When {
  private mode: Mode = 'fixed';
  private fixed: Date;
  private time: string;
  private ago = '-1h';
  private fault: string | null = null;

  /** `ranges` returns what can be restored now, the newest first. */
  constructor(private readonly row: Moments, private readonly ranges: () => readonly Moments[], private readonly draw: () => void) {
    this.fixed = row.until;
    this.time = toField(row.until);
  }

  /** The fields of the request; null if the input is invalid. */
  read(): Moment | null {
    if (this.row.point) return { point: this.row.point.name };
    const at = this.mode === 'fixed' ? this.fixed.toISOString() : this.mode === 'time' ? this.readTime() : this.readAgo();
    const advice = this.mode === 'ago' ? 'Enter a time such as -30m, -12h or -1d.' : 'No backup covers this time.';
    this.fault = at === null ? advice : null;
    return at === null ? null : { at };
  }

  /** Replaces a relative time by the one that was previewed, so that a second try restores the same state. */
  pin(previewed: string): void {
    if (this.mode !== 'ago') return;
    this.mode = 'fixed';
    this.fixed = new Date(previewed);
  }

  render(): Child {
    if (this.row.point) return h('p', 'Restore point ', h('code', this.row.point.name));
    const ranges = this.ranges();
    const { from } = ranges.at(-1) ?? this.row;
    const { until } = ranges[0] ?? this.row;
    const range = `Backups cover ${clock(from)} to ${clock(until)}, in this browser’s time zone`;
    const fault = this.fault && `${this.fault} ${range}.`;
    const modes: readonly (readonly [Mode, string])[] =
      [['fixed', `As of ${clock(this.fixed)}`], ['time', 'Another time'], ['ago', 'Relative time']];
    const choose = (mode: Mode): void => {
      this.mode = mode;
      this.fault = null;
      this.draw();
    };
    const oninput = (event: Event): void => { this.time = (event.target as HTMLInputElement).value; };
    return h('div.drawn', { key: 'when' },
      h('div', choice('Point in time', modes, this.mode, choose)),
      this.mode === 'time' && field('Time',
        h('input', { key: 'time', id: 'restore-time', type: 'datetime-local', step: 1, value: this.time, oninput }),
        { hint: range, fault }),
      this.mode === 'ago' && field('Time before now',
        plainInput('restore-ago', this.ago, (text) => { this.ago = text; }, { key: 'ago' }),
        { hint: `Such as -30m, -12h or -1d. ${range}`, fault }));
  }

  private readTime(): string | null {
    return this.ranges().map(({ from, until }) => fromField(this.time, from, until)).find(Boolean)?.toISOString() ?? null;
  }

  private readAgo(): string | null {
    const duration = typedTime(this.ago.trim().replace(/^-/, ''), 0);
    return duration && `-${duration}`;
  }
}
