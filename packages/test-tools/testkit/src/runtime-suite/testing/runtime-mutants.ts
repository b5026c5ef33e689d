import type { Runtime, TimerOptions } from '@lic/interfaces';
import type { Mutant } from '../../suite/mutants.ts';

type Wrap = (inner: Runtime) => Runtime;

/** Overrides methods of a runtime. */
function broken(breakage: (inner: Runtime) => Partial<Runtime>): Wrap {
  return (inner) => ({ ...inner, ...breakage(inner) });
}

/** A runtime whose timers are set with another delay or other options. */
function otherTimers(
  change: (delayMs: number, options?: TimerOptions) => readonly [delayMs: number, options?: TimerOptions],
): Wrap {
  return broken((inner) => ({
    setTimer(delayMs, callback, options) {
      const [otherDelayMs, otherOptions] = change(delayMs, options);
      return inner.setTimer(otherDelayMs, callback, otherOptions);
    },
  }));
}

/** Each mutant breaks one promise and lists the cases that must detect it. */
export const runtimeMutants: readonly Mutant<Wrap>[] = [
  {
    deed: 'counts seconds',
    broken: broken((inner) => ({ now: () => inner.now() / 1_000 })),
    noticedBy: ['clocks tell the time'],
  },
  {
    deed: 'has a monotonic clock that is corrected',
    broken: broken((inner) => {
      let readings = 0;
      return { monotonic: () => inner.monotonic() - (++readings % 40 === 0 ? 5 : 0) };
    }),
    noticedBy: ['clocks never go back'],
  },
  {
    deed: 'takes the wall clock for the monotonic one',
    broken: broken((inner) => ({ monotonic: () => inner.now() })),
    noticedBy: ['diverge when the wall clock'],
  },
  {
    deed: 'fires a little early',
    broken: otherTimers((delayMs, options) => [delayMs - 0.5, options]),
    noticedBy: ['timers fire once, never early'],
  },
  {
    deed: 'fires again and again',
    broken: broken((inner) => ({
      setTimer: (delayMs, callback, options) =>
        inner.setTimer(
          delayMs,
          () => {
            callback();
            inner.setTimer(1, callback);
          },
          options,
        ),
    })),
    noticedBy: ['timers fire once, never early'],
  },
  {
    deed: 'fires at once what is due',
    broken: broken((inner) => ({
      setTimer(delayMs, callback, options) {
        if (delayMs > 0) return inner.setTimer(delayMs, callback, options);
        callback();
        return { cancel() {} };
      },
    })),
    noticedBy: ['timers never fire within the call'],
  },
  {
    deed: 'serves the last timer first',
    broken: broken((inner) => {
      const due: (() => void)[] = [];
      return {
        setTimer(delayMs, callback, options) {
          due.push(callback);
          return inner.setTimer(delayMs, () => due.pop()?.(), options);
        },
      };
    }),
    noticedBy: ['timers of the same delay'],
  },
  {
    deed: 'hands any delay to a platform that counts in 32 bits',
    broken: otherTimers((delayMs, options) => [delayMs > 2 ** 31 - 1 ? 1 : delayMs, options]),
    noticedBy: ['timers take any delay'],
  },
  {
    deed: 'forgets to cancel',
    broken: broken((inner) => ({
      setTimer(delayMs, callback, options) {
        inner.setTimer(delayMs, callback, options);
        return { cancel() {} };
      },
    })),
    noticedBy: ['timers that were cancelled'],
  },
  {
    deed: 'always keeps the process alive',
    broken: otherTimers((delayMs) => [delayMs]),
    noticedBy: ['timers keep the process alive'],
  },
  {
    deed: 'gives no more than 1 000 random bytes',
    broken: broken((inner) => ({ random: (byteCount) => inner.random(Math.min(byteCount, 1_000)) })),
    noticedBy: ['random bytes are as many'],
  },
  {
    deed: 'generates digits',
    broken: broken((inner) => ({ random: (byteCount) => inner.random(byteCount).map((byte) => byte % 10) })),
    noticedBy: ['differ each time, and are'],
  },
];
