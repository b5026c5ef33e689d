import type { LookupListener, Runtime, Timer } from '@lic/interfaces';

/** A timeout for a server. It stops while a name is looked up, and starts again afterwards. */
export interface ServerTimer extends Timer {
  readonly onLookup: LookupListener;
}

/** Starts a {@link ServerTimer}. */
export function setServerTimer(runtime: Pick<Runtime, 'setTimer'>, delayMs: number, callback: () => void): ServerTimer {
  let timer: Timer | undefined = runtime.setTimer(delayMs, callback);
  return {
    onLookup(state) {
      timer?.cancel();
      if (timer !== undefined && state !== 'started') timer = runtime.setTimer(delayMs, callback);
    },
    cancel() {
      timer?.cancel();
      timer = undefined;
    },
  };
}
