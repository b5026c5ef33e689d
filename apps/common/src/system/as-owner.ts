import { spawnSync } from 'node:child_process';
import { stat } from 'node:fs/promises';
import { dirname } from 'node:path';

/**
 * If this process is root's, it acts as the owner of the file at `path` until the result is disposed of. What it writes
 * then belongs to that account, and it can write nothing that the account could not.
 */
export async function actAsOwnerOf(path: string): Promise<Disposable> {
  const { uid, gid } = await stat(path);
  if (process.geteuid?.() !== 0 || uid === 0) return { [Symbol.dispose]() {} };
  const [ownGid = 0, ownGroups = []] = [process.getegid?.(), process.getgroups?.()];
  process.setgroups?.([gid, ...groupsOf(uid)]);
  process.setegid?.(gid);
  process.seteuid?.(uid);
  return {
    [Symbol.dispose]() {
      process.seteuid?.(0);
      process.setegid?.(ownGid);
      process.setgroups?.(ownGroups);
    },
  };
}

/** Whether root has started this process, and it acts as another account now. */
export function isActingAsOwner(): boolean {
  return process.getuid?.() === 0 && process.geteuid?.() !== 0;
}

/**
 * Suspends {@link actAsOwnerOf} during `work`, which uses what root has named on the command line, such as a key file.
 * That affects the whole process, so calls may be nested, but must not overlap otherwise.
 */
export async function asInvoker<Result>(work: () => Promise<Result>): Promise<Result> {
  if (!isActingAsOwner()) return work();
  const [uid = 0, gid = 0] = [process.geteuid?.(), process.getegid?.()];
  process.seteuid?.(0);
  process.setegid?.(process.getgid?.() ?? 0);
  try {
    return await work();
  } finally {
    process.setegid?.(gid);
    process.seteuid?.(uid);
  }
}

/** Like {@link actAsOwnerOf}, but the process and its children can never become root again. */
export async function becomeOwnerOf(path: string): Promise<void> {
  const { uid, gid } = await stat(path);
  if (process.geteuid?.() !== 0 || uid === 0) return;
  process.setgroups?.([gid, ...groupsOf(uid)]);
  process.setgid?.(gid);
  process.setuid?.(uid);
}

/** The groups of an account, such as one that may read a certificate. None if it has no entry, as in a container. */
function groupsOf(uid: number): readonly number[] {
  const { stdout, status } = spawnSync('id', ['-G', String(uid)], { encoding: 'utf8' });
  return status === 0 ? stdout.trim().split(' ').map(Number) : [];
}

/** Root works as the owner of the file's directory, so that checks, files and the host id are those of that account. */
export async function asOwner<Result>(file: string, work: () => Promise<Result>): Promise<Result> {
  using _account = await actAsOwnerOf(dirname(file));
  return await work();
}
