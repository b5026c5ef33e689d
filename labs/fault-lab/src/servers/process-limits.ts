import { execFileSync } from '@lic/support/children';

/** The resource limits for file size and for open files. */
export type LimitedThing = 'fsize' | 'nofile';

/**
 * Sets a resource limit of a running process, and returns a function that restores it. Files that are already longer,
 * or open, are not affected.
 */
export function limitProcess(pid: number, what: LimitedThing, limit: number): () => void {
  const prlimit = (...args: readonly string[]): string =>
    execFileSync('prlimit', ['--pid', String(pid), ...args], { encoding: 'utf8', stdio: 'pipe' }).trim();
  const before = prlimit(`--${what}`, '--output', 'SOFT', '--noheadings');
  // Only the soft limit, because an unprivileged process could not raise the hard one again.
  prlimit(`--${what}=${limit}:`);
  return () => {
    prlimit(`--${what}=${before}:`);
  };
}
