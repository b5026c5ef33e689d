import { lstatSync, readdirSync, readlinkSync } from 'node:fs';

/** An open file descriptor. */
export interface Descriptor {
  readonly fd: number;
  /** What it refers to, as Linux names it: a path, or a text such as `pipe:[1234]`. */
  readonly target: string;
}

/** The option `stdio` of `spawn`. */
export type Stdio = readonly (number | 'inherit' | 'ignore' | 'pipe')[];

function targetOf(fd: number, pid: number | 'self' = 'self'): string | undefined {
  try {
    return readlinkSync(`/proc/${pid}/fd/${fd}`);
  } catch {
    return undefined;
  }
}

/** Whether the descriptors of one pipe, in ascending order, are its two ends rather than copies of one end. */
function hasBothEnds(ends: readonly Descriptor[]): boolean {
  const [first, second] = ends;
  // Node's own pipes usually look like this, which saves system calls.
  if (first !== undefined && second?.fd === first.fd + 1) return true;
  // The permissions of the link show whether a descriptor is open for reading or for writing.
  return new Set(ends.map(({ fd }) => lstatSync(`/proc/self/fd/${fd}`, { throwIfNoEntry: false })?.mode)).size > 1;
}

/**
 * The file descriptors above 2 that this process has inherited; none except on Linux. Node marks them close-on-exec, so
 * they look like its own. Call this before anything is opened: Node then has only its event loops, which consist of
 * anonymous inodes and of pipes with both ends in this process.
 */
export function inheritedDescriptors(): readonly Descriptor[] {
  let numbers: readonly number[];
  try {
    numbers = readdirSync('/proc/self/fd')
      .map(Number)
      .sort((one, other) => one - other);
  } catch {
    return [];
  }
  const open = numbers.filter((fd) => fd > 2).map((fd) => ({ fd, target: targetOf(fd) ?? '' }));
  const loops = open.filter(({ target }) => target === 'anon_inode:[eventpoll]').map(({ fd }) => fd);
  // Node's first descriptor is that of a loop, and gets the lowest free number.
  const firstOwn = Math.min(...loops);
  const standard = [0, 1, 2].map((fd) => targetOf(fd));
  const isInherited = ({ fd, target }: Descriptor): boolean => {
    if (target === '') return false;
    if (fd < firstOwn) return true;
    if (target.startsWith('anon_inode:')) return false;
    const isPair = target.startsWith('pipe:') && hasBothEnds(open.filter((other) => other.target === target));
    // Both ends of make's job server are inherited, and make has them too.
    return !isPair || standard.includes(target) || targetOf(fd, process.ppid) === target;
  };
  return open.filter(isInherited);
}

/** The standard streams and the `inherited` descriptors, each at its own number. */
export function stdioWith(inherited: readonly Descriptor[]): Stdio {
  const stdio: Stdio[number][] = ['inherit', 'inherit', 'inherit'];
  // A preloaded module may have had a file open, whose number now belongs to a connection.
  for (const { fd, target } of inherited) if (targetOf(fd) === target) stdio[fd] = fd;
  return Array.from(stdio, (entry) => entry ?? 'ignore');
}
