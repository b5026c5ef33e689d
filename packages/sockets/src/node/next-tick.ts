/**
 * `process.nextTick`, also in a test that fakes it, as Jest does: frames would never be sent. If it was faked before this module was loaded, it has a
 * `clock`, and a promise takes its place.
 */
export const nextTick: (callback: () => void) => void =
  'clock' in process.nextTick ? (callback) => void Promise.resolve().then(callback) : process.nextTick.bind(process);
