/**
 * Tests allocate many short-lived objects, the loaded sources fill some hundred MiB, and no CPU is free for the
 * collector's threads.
 */
export const collectorFlags = [
  '--min-semi-space-size=64',
  '--max-semi-space-size=64',
  '--initial-old-space-size=512',
  '--single-threaded-gc',
];

/** For a process that runs much code briefly. Inlining would double the compiler's work, and not pay it back. */
export const shortRunFlags = [...collectorFlags, '--no-turbo-inlining'];
