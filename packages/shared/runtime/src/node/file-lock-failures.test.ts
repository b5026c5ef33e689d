// What a lock makes of the answers of other systems, and of failures that can't be provoked on this one.
import childProcess from 'node:child_process';
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { constants, hostname, tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { errorCode } from '@lic/interfaces';
import { afterEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { checkLockProgram, isFileLocked, lockHolder, tryLockFile } from './file-lock.ts';

const { platform } = process;
const failure = (code: string, errno?: number): Error => Object.assign(new Error(code), { code, errno });

afterEach(() => {
  Object.defineProperty(process, 'platform', { value: platform });
  vi.restoreAllMocks();
  syncBuiltinESMExports();
});

function newPath(): string {
  const directory = fs.mkdtempSync(join(tmpdir(), 'lic-lock-'));
  onTestFinished(() => fs.rmSync(directory, { recursive: true }));
  return join(directory, 'lock');
}

/** `locked`, `in use`, or the code of the error. */
function outcomeOf(path: string, tryLock = tryLockFile): string {
  try {
    const lock = tryLock(path);
    lock?.release();
    return lock === undefined ? 'in use' : 'locked';
  } catch (error) {
    return errorCode(error);
  }
}

/** Lets the next attempt to open a file fail. */
function failNextOpen(error: Error, before = (): void => {}) {
  const open = vi.spyOn(fs, 'openSync').mockImplementationOnce(() => {
    before();
    throw error;
  });
  syncBuiltinESMExports();
  return open;
}

/** Lets the next program end like this, without starting it. */
function answerNextProgram(answer: object): void {
  const result = { status: null, signal: null, stderr: '', ...answer } as ReturnType<typeof childProcess.spawnSync>;
  vi.spyOn(childProcess, 'spawnSync').mockReturnValueOnce(result);
  syncBuiltinESMExports();
}

describe.skipIf(platform !== 'linux')('a lock (needs Linux)', () => {
  it.each<[string, object, string]>([
    ['is missing', { error: failure('ENOENT') }, 'LOCK_UNAVAILABLE'],
    ['lacks a file descriptor', { error: failure('EMFILE') }, 'EMFILE'],
    ['reports an error, as that of BusyBox does', { status: 1, stderr: 'No locks available' }, 'LOCK_UNAVAILABLE'],
    ['fails silently', { status: 65 }, 'LOCK_UNAVAILABLE'],
    ['is killed', { signal: 'SIGKILL' }, 'LOCK_UNAVAILABLE'],
    ['gets SIGINT', { signal: 'SIGINT' }, 'locked'],
    ['gets SIGTERM', { signal: 'SIGTERM' }, 'locked'],
    ['gets SIGHUP', { signal: 'SIGHUP' }, 'locked'],
  ])('leaves no file open if the program flock %s', (_, answer, outcome) => {
    const close = vi.spyOn(fs, 'closeSync');
    answerNextProgram(answer);
    expect(outcomeOf(newPath())).toBe(outcome);
    expect(close).toHaveBeenCalledOnce();
  });

  it.each([
    [{ status: 1, stderr: 'No locks available\n' }, ': No locks available. Use'],
    [{ status: 65 }, ': flock ended with 65. Use'],
    [{ signal: 'SIGKILL' }, ': flock ended with SIGKILL. Use'],
  ])('names the cause if flock answers %o', (answer, cause) => {
    answerNextProgram(answer);
    expect(() => tryLockFile(newPath())).toThrow(cause);
  });

  it('predicts that it is unavailable if flock is missing, but not if the machine is out of file descriptors', () => {
    const path = newPath();
    expect(() => checkLockProgram(path)).not.toThrow();
    answerNextProgram({ error: failure('EMFILE') });
    expect(() => checkLockProgram(path)).not.toThrow();
    answerNextProgram({ error: failure('ENOENT') });
    expect(() => checkLockProgram(path)).toThrow(expect.objectContaining({ code: 'LOCK_UNAVAILABLE' }));
  });

  it('stays free when somebody asks whether it is', () => {
    const path = newPath();
    fs.writeFileSync(path, '');
    expect([isFileLocked(path), outcomeOf(path)]).toEqual([false, 'locked']);
  });

  it.each([
    ['EEXIST', 'another process has just created it', false, 'locked'],
    ['ENOSPC', 'the disk is full', false, 'ENOSPC'],
    ['EROFS', 'it can only be read', true, 'locked'],
    ['EIO', 'the disk fails', true, 'EIO'],
    ['EAGAIN', 'that says nothing about locks here', true, 'EAGAIN'],
  ])('whose file is refused with %s, because %s', (code, _, exists, outcome) => {
    const path = newPath();
    if (exists) fs.writeFileSync(path, '');
    failNextOpen(failure(code), () => fs.writeFileSync(path, ''));
    expect(outcomeOf(path)).toBe(outcome);
  });

  it('replaces the name of an earlier holder, and is lost with its file', () => {
    const path = newPath();
    fs.writeFileSync(path, `process 1 on ${'x'.repeat(255)}\n`);
    const lock = tryLockFile(path);
    expect(fs.readFileSync(path, 'utf8')).toBe(`process ${process.pid} on ${hostname()}\n`);
    fs.rmSync(path);
    expect([lock?.isHeld(), isFileLocked(path), lockHolder(path)]).toEqual([false, false, 'another process']);
    lock?.release();
  });

  it.skipIf(process.geteuid?.() !== 0)("gets its directory's owner and permissions (needs root)", () => {
    const path = newPath();
    fs.chownSync(dirname(path), 65534, 65533);
    fs.chmodSync(dirname(path), 0o770);
    expect(outcomeOf(path)).toBe('locked');
    expect(fs.statSync(path)).toMatchObject({ uid: 65534, gid: 65533, mode: fs.constants.S_IFREG | 0o660 });
  });

  it.each([
    ['darwin', 0x20, 'EAGAIN', 'EBUSY'],
    ['win32', 0x1000_0000, 'EBUSY', 'EAGAIN'],
  ])('is taken on %s by opening the file', async (system, flag, lockedCode, otherCode) => {
    Object.defineProperty(process, 'platform', { value: system });
    // The query loads a separate copy, so other test files of this process keep the module for their real system.
    const there: typeof import('./file-lock.ts') = await import(`${import.meta.dirname}/file-lock.ts?on=${system}`);
    const path = newPath();
    const flock = vi.spyOn(childProcess, 'spawnSync');
    const outcomeAfter = (error: Error): string => {
      const open = failNextOpen(error);
      const outcome = outcomeOf(path, there.tryLockFile);
      expect(Number(open.mock.lastCall?.[1]) & flag).toBe(flag);
      return outcome;
    };
    const errors = [failure(lockedCode), failure(otherCode), failure('UNKNOWN', -constants.errno.ENOLCK)];
    expect(errors.map(outcomeAfter)).toEqual(['in use', otherCode, 'LOCK_UNAVAILABLE']);
    const lock = there.tryLockFile(path);
    there.checkLockProgram(path);
    expect([lock?.isHeld(), flock.mock.calls]).toEqual([true, []]);
    lock?.release();
  });
});
