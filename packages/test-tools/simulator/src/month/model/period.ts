import type { Timeline } from '../world/timeline.ts';

/** A condition that comes and goes, such as an outage. */
export class Period {
  readonly #timeline: Timeline;
  #depth = 0;
  #endedMs = -Infinity;

  constructor(timeline: Timeline) {
    this.#timeline = timeline;
  }

  get isOn(): boolean {
    return this.#depth > 0;
  }

  /** The last time at which the condition held, UTC ms. */
  get lastMs(): number {
    return this.isOn ? this.#timeline.nowMs : this.#endedMs;
  }

  begin(): void {
    this.#depth++;
  }

  end(): void {
    this.#depth--;
    this.#endedMs = this.#timeline.nowMs;
  }

  async during<Result>(work: () => Promise<Result>): Promise<Result> {
    this.begin();
    try {
      return await work();
    } finally {
      this.end();
    }
  }
}
