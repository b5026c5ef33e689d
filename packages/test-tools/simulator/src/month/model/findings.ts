import type { Timeline } from '../world/timeline.ts';

/** The promises D1 to D5 of docs/internals/guarantees.md, and that an ended key takes no seat. */
export type PromiseName =
  | 'firstTry'
  | 'freedAfterQuit'
  | 'lostOnlyInOutage'
  | 'trueAdvice'
  | 'presentStatus'
  | 'endedKeys';

/** The exceptions, which that page explains. */
export const exceptionNames = [
  'serverDown',
  'officeDown',
  'moving',
  'newOrder',
  'vanishedMachine',
  'crashedProgram',
  'unheardQuit',
  'recentQuit',
  'unansweredCall',
  'policy',
  'borrowMargin',
] as const;
export type ExceptionName = (typeof exceptionNames)[number];

/** The name of a count that the summary shows even if it is zero. */
export const budgetWaits = 'restarts denied by the budget of early reclaims';

export interface Violation {
  readonly promise: PromiseName;
  readonly text: string;
}

/** What a month has shown. */
export class Findings {
  readonly violations: Violation[] = [];
  /** How often each exception has excused a failure. */
  readonly exceptions = new Map<ExceptionName, number>();
  /** How often each kind of check was made, or each kind of event has happened. */
  readonly counts = new Map<string, number>();
  readonly #timeline: Timeline;

  constructor(timeline: Timeline) {
    this.#timeline = timeline;
  }

  report(promise: PromiseName, text: string): void {
    this.violations.push({ promise, text: this.#timeline.dated(text) });
    this.#timeline.note(`BROKEN ${promise}: ${text}`);
  }

  excuse(name: ExceptionName): void {
    this.exceptions.set(name, (this.exceptions.get(name) ?? 0) + 1);
    this.#timeline.note(`  exception: ${name}`);
  }

  count(what: string): void {
    this.counts.set(what, (this.counts.get(what) ?? 0) + 1);
  }
}
