// The cache of tools and earlier releases, which all of a user's checkouts share. CONTRIBUTING.md describes its use.
// This module runs before anything is installed, so it imports only Node's built-in modules.
//
// An entry is a directory NAME-KEY. Each process that makes it fills a draft of its own in there, and the first to
// finish links `ready` to its draft. So there is no lock, a killed process leaves nothing that looks whole, and no file
// is moved, which would break conda's programs.
import { createHash, randomBytes } from 'node:crypto';
import {
  existsSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  realpathSync,
  renameSync,
  rmSync,
  symlinkSync,
  unlinkSync,
  utimesSync,
} from 'node:fs';
import { homedir } from 'node:os';
import { dirname, join, resolve } from 'node:path';

/** How long an entry stays after a process has last asked for it. */
export const unusedMsMax = 30 * 24 * 3_600_000;

const entryPattern = /^[\w.-]+-[\da-f]{20}$/;
const randomKey = () => randomBytes(10).toString('hex');

/** @param {NodeJS.ProcessEnv} env @param {boolean} isRoot */
export const cacheDirectoryFor = (env, isRoot) => {
  if (env.LIC_CACHE) return resolve(env.INIT_CWD ?? '.', env.LIC_CACHE);
  // Root's tests run some tools as other users, who can't enter root's home.
  const usual = env.XDG_CACHE_HOME || (isRoot ? '/var/cache' : join(homedir(), '.cache'));
  return join(usual, 'lic-build');
};

export const cacheDirectory = cacheDirectoryFor(process.env, process.getuid?.() === 0);

/**
 * Where an entry's files are. The path exists only when the entry is whole.
 *
 * @param {string} name
 * @param {readonly string[]} inputs Everything that determines the files.
 */
export const entryPath = (name, inputs, cache = cacheDirectory) => {
  // Programs may contain their own path, so a cache that was moved must not match.
  const all = JSON.stringify([cache, process.platform, process.arch, ...inputs]);
  return join(cache, `${name}-${createHash('sha256').update(all).digest('hex').slice(0, 20)}`, 'ready');
};

/**
 * Makes an entry unless it is whole, and resolves to its real directory.
 *
 * @param {string} path From {@link entryPath}.
 * @param {(directory: string) => Promise<unknown>} fill Gets an empty directory, and must reject if it fails.
 */
export const ensureEntry = async (path, fill) => {
  markAsUsed(path);
  if (existsSync(path)) return realpathSync(path);
  const draft = newDraftPath(path);
  mkdirSync(draft);
  try {
    await fill(draft);
    // Somebody may have removed the files by hand, and left their link.
    if (lstatSync(path, { throwIfNoEntry: false }) !== undefined && !existsSync(path)) unlinkSync(path);
    symlinkSync(draft, path, 'junction');
  } catch (error) {
    remove(draft);
    const isMadeByAnother = existsSync(path);
    if (!isMadeByAnother) throw error;
  }
  return realpathSync(path);
};

/**
 * Makes an entry an alias of another. Tests find "the newest version" through an alias, without asking a server.
 *
 * @param {string} path From {@link entryPath}.
 * @param {string} directory From {@link ensureEntry}.
 */
export const setAlias = (path, directory) => {
  markAsUsed(path);
  const draft = newDraftPath(path);
  symlinkSync(directory, draft);
  renameSync(draft, path);
};

/** Removes unused entries, and the drafts of killed processes, after {@link unusedMsMax}. @param {number} nowMs */
export const pruneCache = (nowMs, cache = cacheDirectory) => {
  const names = existsSync(cache) ? readdirSync(cache) : [];
  for (const name of names.filter((one) => entryPattern.test(one))) {
    try {
      pruneEntry(join(cache, name), nowMs - unusedMsMax);
    } catch (error) {
      // Another process is pruning too.
      if (/** @type {NodeJS.ErrnoException} */ (error).code !== 'ENOENT') throw error;
    }
  }
};

/** @param {string} entry @param {number} cutoffMs */
const pruneEntry = (entry, cutoffMs) => {
  if (lstatSync(entry).mtimeMs < cutoffMs) {
    // After the rename, no link leads to the half-removed files.
    const removed = join(dirname(entry), `removed-${randomKey()}`);
    renameSync(entry, removed);
    remove(removed);
    return;
  }
  const ready = join(entry, 'ready');
  const inUse = existsSync(ready) ? realpathSync(ready) : undefined;
  for (const path of readdirSync(entry).map((name) => join(entry, name)))
    if (lstatSync(path).ctimeMs < cutoffMs && realpathSync(path) !== inUse) remove(path);
};

/** @param {string} path */
const markAsUsed = (path) => {
  const now = new Date();
  mkdirSync(dirname(path), { recursive: true });
  utimesSync(dirname(path), now, now);
};

/** @param {string} path */
const newDraftPath = (path) => join(dirname(path), randomKey());

/** @param {string} path */
const remove = (path) => rmSync(path, { recursive: true, force: true });
