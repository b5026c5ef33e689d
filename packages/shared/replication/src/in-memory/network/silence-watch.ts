import type { Runtime, Timer } from '@lic/interfaces';

/** Options of {@link watchSilence}. */
export interface SilenceWatchOptions {
  readonly runtime: Runtime;
  readonly pingAfterMs: number;
  readonly silenceMsMax: number;
  /** Returns a value that changes whenever something is received. */
  readonly heard: () => number;
  /** Whether the connection is being read. If not, silence proves nothing. */
  readonly isReading: () => boolean;
  readonly ping: () => void;
  /** Called once, when the silence has lasted `silenceMsMax` (and at most `pingAfterMs` longer). */
  readonly onSilent: () => void;
}

/**
 * Probes a silent connection to detect that it is half-open. It counts idle intervals of `pingAfterMs` instead of
 * elapsed time, so that a stall of this process is not mistaken for silence of the other side.
 */
export function watchSilence(options: SilenceWatchOptions): Timer {
  const { runtime, pingAfterMs, heard } = options;
  const quietTurnsMax = Math.max(2, Math.ceil(options.silenceMsMax / pingAfterMs));
  let heardBefore = heard();
  let quietTurns = 0;
  const turn = (): void => {
    const heardNow = heard();
    const isQuiet = heardNow === heardBefore;
    heardBefore = heardNow;
    const isReading = options.isReading();
    quietTurns = isQuiet && isReading ? quietTurns + 1 : 0;
    if (quietTurns >= quietTurnsMax) options.onSilent();
    else {
      timer = runtime.setTimer(pingAfterMs, turn, { keepAlive: false });
      // A side that does not read can't answer probes, so it sends its own to show that it is alive.
      if (isQuiet || !isReading) options.ping();
    }
  };
  let timer = runtime.setTimer(pingAfterMs, turn, { keepAlive: false });
  return { cancel: () => timer.cancel() };
}
