import type { Runtime } from '@lic/interfaces';
import { createVirtualWorld } from '@lic/runtime/internal/virtual';
import type { RuntimeWorld } from '../runtime-world.ts';

/** The timeout of each wait, in virtual time. */
const waitMsMax = 60_000;

/** A process on virtual time. It counts the timers that would keep a real process alive. */
export function virtualRuntimeWorld(wrap: (inner: Runtime) => Runtime = (inner) => inner): Required<RuntimeWorld> {
  const world = createVirtualWorld({ seed: 1 });
  const virtual = world.runtime('process');
  const pending = new Set<object>();
  const counting: Runtime = {
    now: () => virtual.now(),
    monotonic: () => virtual.monotonic(),
    random: (byteCount) => virtual.random(byteCount),
    setTimer(delayMs, callback, options) {
      const token = {};
      if (options?.keepAlive !== false) pending.add(token);
      const timer = virtual.setTimer(delayMs, () => {
        pending.delete(token);
        callback();
      });
      return {
        cancel() {
          pending.delete(token);
          timer.cancel();
        },
      };
    },
  };
  return {
    runtime: wrap(counting),
    timersKeepingAlive: () => pending.size,
    stepWall: (byMs) => virtual.stepWall(byMs),
    async run(promise) {
      let isSettled = false;
      const settled = (): void => {
        isSettled = true;
      };
      promise.then(settled, settled);
      const isDone = await world.run({ until: () => isSettled, forMs: waitMsMax });
      if (!isDone) throw new Error(`still pending after ${waitMsMax} ms of virtual time`);
      return promise;
    },
  };
}
