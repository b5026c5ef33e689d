import { stopSignals } from '../system/interrupted.ts';

/**
 * For the `beforeEach` of tests that emit signals. Other test files share the process, and their listeners would take
 * those signals for real ones. Returns the function that restores these listeners.
 */
export function setSignalListenersAside(): () => void {
  const others = stopSignals.flatMap((signal) => process.listeners(signal).map((listener) => ({ signal, listener })));
  for (const { signal, listener } of others) process.off(signal, listener);
  return () => {
    for (const { signal, listener } of others) process.on(signal, listener);
  };
}
