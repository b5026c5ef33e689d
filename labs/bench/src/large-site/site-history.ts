import { dayMs, hourMs } from '@lic/runtime/internal/durations';
import { seededRandom } from '@lic/runtime/internal/virtual';
import type { Job } from '@lic/setup/src/demo/demands.ts';
import type { SimulatedTriad } from '@lic/setup/src/demo/simulated-triad.ts';
import type { SiteSize } from './site-size.ts';
import { featureName, hostName, plainFeatures, scarceSeats, special, userName } from './site-terms.ts';

/** A prime, so that consecutive jobs have users of different groups, and every user appears. */
const userStep = 7_919;
const projects = 200;

/** What the users of a generated site do. */
export class SiteHistory {
  readonly #triad: SimulatedTriad;
  readonly #size: SiteSize;
  readonly #random = seededRandom('large site');
  #jobs = 0;

  constructor(triad: SimulatedTriad, size: SiteSize) {
    this.#triad = triad;
    this.#size = size;
  }

  /** Schedules the jobs that begin within twelve hours. They last up to eight. */
  scheduleDay(startMs: number): void {
    const triad = this.#triad;
    for (let left = Math.ceil(this.#size.jobs / this.#size.days); left > 0; left--) {
      const job = this.#job(this.#usedFeature(), hourMs);
      const heldMs = this.#random.float() * 8 * hourMs;
      triad.at(startMs + this.#random.float() * 12 * hourMs, () => {
        if (job.feature === special.metered) triad.consume(job);
        else triad.checkout(job, (grant) => triad.at(triad.nowMs + heldMs, () => triad.checkin(grant)));
      });
    }
  }

  /** Takes the seats that stay held, assigns named seats, and fills the queue of the scarce feature. */
  holdSeats(): void {
    const triad = this.#triad;
    const { seats } = this.#size;
    const plain = plainFeatures(this.#size);
    for (let owner = 0; owner < seats / 10; owner++)
      triad.apply({ kind: 'name', feature: special.named, user: userName(owner) });
    for (let index = 0; triad.ledger.summary().grants < seats - scarceSeats; index++)
      triad.checkout(this.#job(index % 10 === 0 ? special.popular : featureName(index % plain), 0), () => {});
    // Last, because the simulated leader looks at the queue after each command.
    for (let left = scarceSeats + seats / 20; left > 0; left--)
      triad.checkout(this.#job(special.scarce, dayMs), () => {});
  }

  /** A few features have much of the use, and the last tenth has none. */
  #usedFeature(): string {
    const draw = this.#random.float();
    if (draw < 0.15) return special.scarce;
    if (draw < 0.17) return special.metered;
    return featureName(Math.floor(0.9 * plainFeatures(this.#size) * this.#random.float() ** 3));
  }

  #job(feature: string, waitMs: number): Job {
    const user = (this.#jobs++ * userStep) % this.#size.users;
    return {
      user: userName(user),
      host: hostName(user),
      project: `project-${user % projects}`,
      feature,
      count: 1,
      waitMs,
    };
  }
}
