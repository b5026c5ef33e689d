import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  chmodSync,
  chownSync,
  cpSync,
  linkSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { hostname, tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { build } from 'tsup';
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { isFileLocked, lockHolder, tryLockFile } from './file-lock.ts';

/** The module as code for other processes, since Node 20 runs no TypeScript. */
let moduleUrl: string;

beforeAll(async () => {
  const outDir = mkdtempSync(join(tmpdir(), 'lic-lock-'));
  await build({
    entry: [join(import.meta.dirname, 'file-lock.ts')],
    outDir,
    outExtension: () => ({ js: '.mjs' }),
    format: 'esm',
    noExternal: [/^@lic/],
    config: false,
    silent: true,
    esbuildOptions: (options) => {
      options.conditions = ['@lic/source'];
    },
  });
  moduleUrl = JSON.stringify(pathToFileURL(join(outDir, 'file-lock.mjs')));
  return () => rmSync(outDir, { recursive: true });
});

function newPath(): string {
  const directory = mkdtempSync(join(tmpdir(), 'lic-lock-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  return join(directory, 'lock');
}

/** Starts a process that tries the lock, and keeps it. `before` and `after` are code. */
async function contender(path: string, { before = '', after = '' } = {}) {
  const code = `import { spawn } from 'node:child_process';
    import { tryLockFile } from ${moduleUrl};
    ${before};
    const isLocked = tryLockFile(${JSON.stringify(basename(path))}) !== undefined;
    ${after};
    process.stdout.write(String(isLocked));
    process.stdin.resume();`;
  const child = spawn(process.execPath, ['--input-type=module', '--eval', code], {
    // Another account may have no way through the directories above.
    cwd: dirname(path),
    stdio: ['pipe', 'pipe', 'inherit', 'pipe'],
  });
  const exited = once(child, 'exit');
  const kill = async (): Promise<void> => {
    child.kill('SIGKILL');
    await exited;
  };
  onTestFinished(async () => {
    await kill();
    child.stdio[3]?.destroy();
  });
  const [printed] = await once(child.stdout!, 'data');
  return { isLocked: String(printed) === 'true', pid: child.pid, kill };
}

it('excludes other calls until it is released', () => {
  const path = newPath();
  expect(isFileLocked(path)).toBe(false);
  const lock = tryLockFile(path);
  expect([tryLockFile(path), isFileLocked(path), lock?.isHeld()]).toEqual([undefined, true, true]);
  lock?.release();
  lock?.release();
  expect([isFileLocked(path), lock?.isHeld()]).toEqual([false, false]);
});

describe.skipIf(process.platform === 'win32')('on Unix (needs Unix)', () => {
  it('goes to exactly one of simultaneous processes, and ends with it although its child lives on', async () => {
    const path = newPath();
    const after = `spawn('cat', { stdio: [3, 'ignore', 'ignore'] })`;
    const all = await Promise.all([1, 2, 3].map(() => contender(path, { after })));
    const [winner, ...others] = all.filter(({ isLocked }) => isLocked);
    expect(others).toEqual([]);
    expect(lockHolder(path)).toBe(`process ${winner?.pid} on ${hostname()}`);
    await winner?.kill();
    expect(isFileLocked(path)).toBe(false);
  });

  it('lets the directory be copied, and does not lock the copy', () => {
    const [path, copy] = [newPath(), newPath()];
    const lock = tryLockFile(path);
    cpSync(dirname(path), dirname(copy), { recursive: true });
    expect([isFileLocked(path), isFileLocked(copy)]).toEqual([true, false]);
    lock?.release();
  });

  it.for(['ENOTSUP', 'ENOLCK'])('says that locks are unavailable if macOS refuses one with %s', (code) => {
    const script = `import fs from 'node:fs';
      import { syncBuiltinESMExports } from 'node:module';
      import { constants } from 'node:os';
      Object.defineProperty(process, 'platform', { value: 'darwin' });
      const { tryLockFile } = await import(${moduleUrl});
      fs.openSync = () => { throw Object.assign(new Error(), { code: 'UNKNOWN', errno: -constants.errno.${code} }); };
      syncBuiltinESMExports();
      try { tryLockFile(${JSON.stringify(newPath())}); } catch (error) { process.stdout.write(error.code); }`;
    const args = ['--input-type=module', '--eval', script];
    expect(execFileSync(process.execPath, args, { encoding: 'utf8' })).toBe('LOCK_UNAVAILABLE');
  });

  it('follows no link', () => {
    const path = newPath();
    symlinkSync(`${path}-target`, path);
    expect(() => tryLockFile(path)).toThrow('ELOOP');
    expect(() => readFileSync(`${path}-target`)).toThrow('ENOENT');
  });

  it('overwrites no file that has another name too', () => {
    const path = newPath();
    writeFileSync(`${path}-other`, 'contents');
    linkSync(`${path}-other`, path);
    tryLockFile(path)?.release();
    expect(readFileSync(`${path}-other`, 'utf8')).toBe('contents');
  });

  it.for([
    [0o700, 0o600],
    [0o2770, 0o660],
  ] as const)('has the permissions of its directory, whatever the umask', async ([ofDirectory, ofFile]) => {
    const path = newPath();
    chmodSync(dirname(path), ofDirectory);
    await contender(path, { before: 'process.umask(0o077)' });
    expect(statSync(path).mode & 0o777).toBe(ofFile);
  });
});

describe.skipIf(process.geteuid?.() !== 0)('between accounts (needs root)', () => {
  const asNobody = { before: 'process.setgid(65534); process.setuid(65534)' };

  it("can be taken by the directory's owner after root has created it", async () => {
    const path = newPath();
    chownSync(dirname(path), 65534, 65534);
    tryLockFile(path)?.release();
    expect((await contender(path, asNobody)).isLocked).toBe(true);
  });

  it('can be taken by an account that was allowed into the directory later', async () => {
    const path = newPath();
    chmodSync(dirname(path), 0o755);
    tryLockFile(path)?.release();
    chmodSync(dirname(path), 0o777);
    expect((await contender(path, asNobody)).isLocked).toBe(true);
    expect(tryLockFile(path)).toBeUndefined();
  });
});
