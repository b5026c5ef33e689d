import { hourMs } from '@lic/runtime/internal/durations';
import type { UnchainedRecord } from '../records/mask.ts';
import { Story } from './records.ts';

/** What happens to license time at an hour of a {@link ClockStory}. */
interface Change {
  /** For how long no server ran before it. */
  readonly offHours?: number;
  /** By how much license time is ahead of real time from now on. */
  readonly aheadHours?: number;
  readonly step?: 'start' | 'agreed' | 'accepted';
  /** Of a reset: how many steps it undoes. */
  readonly steps?: number;
}

const instant = (ms: number): string => new Date(ms).toISOString();

/** A story whose hours are real time. Its records have the license time that its steps and resets lead to. */
export class ClockStory extends Story {
  clock(hour: number, change: Change = {}): this {
    return this.add(hour, 'clock', { change });
  }

  outage([from, to]: readonly [number, number], aheadHours?: number): this {
    return this.clock(to, { offHours: to - from, step: 'start', ...(aheadHours !== undefined && { aheadHours }) });
  }

  reset(hour: number, steps = 1): this {
    return this.add(hour, 'timeReset', { change: { steps, aheadHours: 0 } }).add(hour, 'incident', {
      code: 'TIME_RESET',
      text: '',
    });
  }

  override get records(): UnchainedRecord[] {
    const steps: number[] = [];
    let aheadMs = 0;
    let lastMs = 0;
    return super.records.map((real) => {
      const { change, ...record } = real as UnchainedRecord & { readonly change?: Change };
      const realMs = Date.parse(record.at);
      const stoppedMs = realMs - (change?.offHours ?? 0) * hourMs;
      const wrongMs = stoppedMs + aheadMs;
      const previous = { realMs: lastMs, atMs: lastMs + aheadMs };
      aheadMs = (change?.aheadHours ?? aheadMs / hourMs) * hourMs;
      lastMs = realMs;
      const at = instant(realMs + aheadMs);
      if (record.kind === 'timeReset')
        return { ...record, at, from: instant(wrongMs), step: steps.at(-change!.steps!)! };
      if (change === undefined) return { ...record, at };
      if (change.step !== undefined) steps.push(record.n);
      const ran = { from: instant(previous.atMs), ranMs: stoppedMs - previous.realMs };
      return { ...record, at, ...ran, ...(change.step && { step: change.step }) };
    }) as UnchainedRecord[];
  }
}
