import { consensusErrors, type LicError } from '@lic/interfaces';
import { type Breakage, engine } from './broken-engine.ts';

/** Refuses proposals with `refusal` while 64 are in flight. */
function limited(refusal: LicError): Breakage {
  return engine((inner) => {
    let inFlight = 0;
    return {
      async propose(command, options) {
        if (inFlight >= 64) throw refusal;
        inFlight += 1;
        return inner.propose(command, options).finally(() => {
          inFlight -= 1;
        });
      },
    };
  });
}

/** Sends one proposal after the other, each after 20 ms. Gives up on those that have waited for `deadlineMs`. */
function serial(deadlineMs: number): Breakage {
  return engine((inner, runtime) => {
    let previous: Promise<unknown> = Promise.resolve();
    return {
      propose(command) {
        const endMs = runtime.monotonic() + deadlineMs;
        const answer = previous.then(async () => {
          if (runtime.monotonic() > endMs) throw consensusErrors.unknown('no answer in time');
          await new Promise<void>((resolve) => runtime.setTimer(20, resolve));
          return inner.propose(command);
        });
        previous = answer.catch(() => {});
        return answer;
      },
    };
  });
}

/** Sound engines that can't take a whole burst at full speed, by what they do instead. */
export const overloadedEngines: Readonly<Record<string, Breakage>> = {
  'refuses most proposals with BUSY': limited(consensusErrors.busy('64 commands')),
  'refuses most proposals with REJECTED': limited(consensusErrors.rejected('the queue is full')),
  'gives up on the proposals that have waited too long': serial(1_000),
  'takes longer than the world waits for one answer': serial(Infinity),
};
