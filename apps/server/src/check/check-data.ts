import type { Stats } from 'node:fs';
import { access, constants, lstat, readdir, stat, statfs } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { adminTokenPath } from '@lic/common/src/config/admin-token.ts';
import { hasSharedLog } from '@lic/common/src/config/consensus-config.ts';
import { firstStartMiB, logDirectory, usageDirectory } from '@lic/common/src/config/data-paths.ts';
import type { ServerConfig } from '@lic/common/src/config/server-config.ts';
import { isInReadOnlyMount } from '@lic/common/src/files/read-only-mount.ts';
import { needsRestricting } from '@lic/common/src/files/restrict-to-owner.ts';
import { certificatePath } from '@lic/common/src/keys/certificate.ts';
import { readUsageFileName } from '@lic/core/internal';
import { errorCode, LicError } from '@lic/interfaces';
import { checkLockProgram } from '@lic/runtime/internal/file-lock';
import { usesOwnCertificate } from '../daemon/live-settings.ts';
import { type Finding, failed, passed, warning } from './finding.ts';

const { R_OK, W_OK, X_OK, S_IWOTH } = constants;

/** Predicts the file errors of a start in the data directory. It opens no file and takes no lock. */
export async function checkData(config: ServerConfig): Promise<readonly Finding[]> {
  const { data } = config;
  checkLockProgram(data);
  const found = await statIfPresent(data);
  if (found === undefined) {
    const parent = await nearestDirectory(data);
    await checkAccess(parent, W_OK | X_OK);
    await checkSpace(parent, config);
    return [passed('data', `${data} will be created at first start`)];
  }
  await checkDirectory(data, found);
  const secrets = [adminTokenPath(data), ...(usesOwnCertificate(config) ? [certificatePath(data)] : [])];
  const results = await Promise.allSettled([...secrets.map(checkSecret), checkLog(config), checkUsage(data)]);
  const errors = results.flatMap((result) => (result.status === 'rejected' ? [failed('data', result.reason)] : []));
  const isOpen = process.platform !== 'win32' && (found.mode & S_IWOTH) !== 0;
  return [
    ...(errors.length > 0 ? errors : [passed('data', `${data} is writable`), ...(await checkOtherFiles(data))]),
    ...(isOpen ? [warning('data', `${data} is world-writable. Run chmod o-rwx ${data}`)] : []),
  ];
}

/** Undefined if nothing is at the path, and something could be created there. */
async function statIfPresent(path: string): Promise<Stats | undefined> {
  try {
    return await stat(path);
  } catch (error) {
    const code = errorCode(error);
    if (code === 'ENOTDIR') throw new LicError(code, `A component of the path ${path} is not a directory.`);
    if (code !== 'ENOENT') throw await refusal(error, 'reach', path);
    if ((await lstat(path).catch(() => undefined)) === undefined) return undefined;
    throw new LicError(code, `${path} is a broken symbolic link.`);
  }
}

async function nearestDirectory(path: string): Promise<string> {
  return dirname(path) === path || (await statIfPresent(path)) !== undefined ? path : nearestDirectory(dirname(path));
}

async function refusal(error: unknown, verb: string, path: string): Promise<LicError> {
  const code = errorCode(error);
  const advice = code === 'EROFS' ? 'The file system is read-only.' : await ownerAdvice(path);
  return new LicError(code, `This user can't ${verb} ${path}. ${advice}`);
}

/** A server that was once started as root leaves files that its own user can't use. */
async function ownerAdvice(path: string): Promise<string> {
  const general = 'Check that the user who runs the server has access to that path.';
  const own = process.geteuid?.();
  const found = await stat(path).catch(() => undefined);
  if (own === undefined || found === undefined || found.uid === own) return general;
  const owner = found.uid === 0 ? 'root' : `the user with id ${found.uid}`;
  return `${general} It belongs to ${owner}, but this user's id is ${own}.`;
}

async function checkAccess(path: string, mode: number): Promise<void> {
  await access(path, mode).catch(async (error: unknown) => {
    // A running server deletes files.
    if (errorCode(error) !== 'ENOENT') throw await refusal(error, (mode & W_OK) === 0 ? 'read' : 'write', path);
  });
}

async function checkDirectory(path: string, found: Stats): Promise<void> {
  if (!found.isDirectory()) throw new LicError('ENOTDIR', `${path} is not a directory.`);
  await checkAccess(path, R_OK | W_OK | X_OK);
}

/** The names in a directory that the server writes to. Empty if it does not exist yet. */
async function namesIn(path: string): Promise<readonly string[]> {
  const found = await statIfPresent(path);
  if (found === undefined) return [];
  await checkDirectory(path, found);
  return (await readdir(path)).sort();
}

async function checkSecret(path: string): Promise<void> {
  const found = await stat(path).catch(() => undefined);
  if (found === undefined) return;
  if (found.isDirectory()) throw new LicError('EISDIR', `${path} is a directory, but must be a file.`);
  await checkAccess(path, R_OK);
  if (needsRestricting(path, found) && (await isInReadOnlyMount(path)))
    throw new LicError(
      'EROFS',
      `Other users can access ${path}, and its permissions can't be changed because it is on a read-only file system. Mount the file with mode 0600.`,
    );
}

async function checkLog(config: ServerConfig): Promise<void> {
  if (hasSharedLog(config)) return;
  const directory = logDirectory(config.data);
  const names = await namesIn(directory);
  if (!names.some((name) => name.endsWith('.seg'))) await checkSpace(config.data, config);
  for (const name of names) {
    if (name.endsWith('.seg')) await checkAccess(join(directory, name), R_OK | W_OK);
    else if (/\.(snap|rec)$/.test(name)) await checkAccess(join(directory, name), R_OK);
  }
}

/** The server continues the newest file of the usage record. */
async function checkUsage(data: string): Promise<void> {
  const directory = usageDirectory(data);
  const firstOf = (name: string): number => readUsageFileName(name)?.first ?? 0;
  const names = (await namesIn(directory)).filter((name) => firstOf(name) > 0);
  const newest = names.sort((a, b) => firstOf(a) - firstOf(b)).at(-1);
  if (newest !== undefined) await checkAccess(join(directory, newest), R_OK | W_OK);
}

/** A server starts without these files, but then lacks older usage records, a pulled license, or its disk probe. */
async function checkOtherFiles(data: string): Promise<readonly Finding[]> {
  try {
    for (const directory of [data, usageDirectory(data)])
      for (const entry of await readdir(directory, { withFileTypes: true }).catch(() => []))
        if (entry.isFile()) await checkAccess(join(directory, entry.name), R_OK);
    return [];
  } catch (error) {
    return [{ ...failed('data', error), level: 'warning' }];
  }
}

async function checkSpace(directory: string, config: ServerConfig): Promise<void> {
  const disk = await statfs(directory).catch(() => undefined);
  if (hasSharedLog(config) || disk === undefined || disk.blocks === 0) return;
  const freeMiB = Math.floor((disk.bavail * disk.bsize) / 2 ** 20);
  if (freeMiB < firstStartMiB)
    throw new LicError(
      'ENOSPC',
      `The disk that holds ${directory} has ${freeMiB} MiB free, but the replicated log needs ${firstStartMiB} MiB.`,
    );
}
