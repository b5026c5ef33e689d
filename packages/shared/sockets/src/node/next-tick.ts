/**
 * The real `process.nextTick`. Jest may fake that function, and frames would then never be sent. If it was faked before
 * this module was loaded, it has a `clock`, and a promise is used instead.
 */
export const nextTick: (callback: () => void) => void =
  'clock' in process.nextTick ? (callback) => void Promise.resolve().then(callback) : process.nextTick.bind(process);
