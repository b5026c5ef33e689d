import { errorCode } from '@lic/interfaces';
import type { TriadUnderTest } from '@lic/support/triad-under-test';
import type { Build } from '../build.ts';
import { streamTransport, triadContender } from '../contenders/triad.ts';
import type { AddressOrder } from './address-order.ts';

/** A command as its client saw it. */
interface Request {
  readonly startedMs: number;
  readonly endedMs: number;
}

/** A client that sends commands back to back, to measure how long the service is unavailable. */
export class ProbeClient implements AsyncDisposable {
  readonly #requests: Request[] = [];
  readonly refusals: string[] = [];
  #isOver = false;
  #loop: Promise<void> = Promise.resolve();

  static async start(triad: TriadUnderTest, build: Build, order?: AddressOrder): Promise<ProbeClient> {
    const probe = new ProbeClient();
    const client = await triadContender(triad, streamTransport(triad), build, order).connect();
    probe.#loop = probe.#run(client.commit).finally(client.close);
    return probe;
  }

  /** The longest time after `sinceMs` for which a command was unanswered. */
  longestWaitMs(sinceMs: number): number {
    const lengths = this.#requests
      .filter(({ endedMs }) => endedMs >= sinceMs)
      .map((each) => each.endedMs - Math.max(each.startedMs, sinceMs));
    return Math.max(...lengths);
  }

  /** Resolves with the completion time of a command that began after `sinceMs`. */
  async answeredAfter(sinceMs: number): Promise<number> {
    for (;;) {
      const answered = this.#requests.find(({ startedMs }) => startedMs >= sinceMs);
      if (answered !== undefined) return answered.endedMs;
      await new Promise((resolve) => setTimeout(resolve, 1));
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isOver = true;
    await this.#loop;
  }

  async #run(commit: () => Promise<void>): Promise<void> {
    while (!this.#isOver) {
      const startedMs = performance.now();
      try {
        await commit();
        this.#requests.push({ startedMs, endedMs: performance.now() });
      } catch (error) {
        this.refusals.push(errorCode(error));
      }
    }
  }
}
