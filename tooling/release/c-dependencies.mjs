// The third-party code in the released C libraries. Running this file downloads the newest OpenSSL 3.5 of Debian 13.
// The module runs before anything is installed, so it imports only Node's built-in modules.
import { createHash } from 'node:crypto';
import { mkdirSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { ensureEntry, entryPath, setAlias } from '../ci/cache.mjs';
import { succeeds } from '../ci/installer.mjs';
import { downloadDebianSource } from '../ci/unpack-debian.mjs';

/** The oldest accepted OpenSSL 3.5.x. An exact version would break the build whenever Debian replaces it. */
const patchMin = 7;

/** The start-up code and `printf` that zig links into the DLLs. */
export const windowsRuntime = { name: 'mingw-w64', version: '13.0.0', license: 'ZPL-2.1', notices: ['gdtoa/gdtoa.c'] };

const debianSource = { name: 'openssl', release: 'trixie' };
const newestInCache = entryPath('newest-openssl-sources', [debianSource.release]);

const archiveDirectory = () => resolve(process.env.INIT_CWD ?? '.', process.env.LIC_C_SOURCES || newestInCache);

/** The x of 3.5.x in Debian's version or in an archive's name. NaN for another series. @param {string} name */
const patchOf = (name) => Number(/^(?:openssl[-_])?3\.5\.(\d+)[-.]/.exec(name)?.[1]);

/** The names with an accepted version, the newest first. @param {readonly string[]} names */
const accepted = (names) =>
  names.filter((name) => patchOf(name) >= patchMin).sort((one, other) => patchOf(other) - patchOf(one));

const newestArchive = () => {
  const directory = archiveDirectory();
  const names = statSync(directory, { throwIfNoEntry: false })?.isDirectory() ? readdirSync(directory) : [];
  return accepted(names.filter((name) => /^openssl[-_][\d.]+(orig\.)?tar\.gz$/.test(name)))[0];
};

/** Says that OpenSSL's archive is missing. Empty if it is there. */
export const missingCSources = () =>
  newestArchive() === undefined
    ? `needs openssl-3.5.N.tar.gz, 3.5.${patchMin} or later, in ${archiveDirectory()}: ` +
      'run node tooling/release/c-dependencies.mjs on Debian, or set LIC_C_SOURCES'
    : '';

/** The archive that the libraries are built from. The first comments of the files `notices` name the authors. */
export const opensslSource = () => {
  const file = newestArchive();
  if (file === undefined) throw new Error(`The build ${missingCSources()}`);
  const path = join(archiveDirectory(), file);
  return {
    name: 'openssl',
    version: `3.5.${patchOf(file)}`,
    license: 'Apache-2.0',
    notices: ['ssl/ssl_lib.c'],
    path,
    sha256: createHash('sha256').update(readFileSync(path)).digest('hex'),
    origin: process.env.LIC_C_SOURCES
      ? 'the archive that the releaser supplied in LIC_C_SOURCES'
      : "the upstream archive in Debian 13's source package openssl",
  };
};

/** @type {Parameters<typeof downloadDebianSource>[2]} */
const keep = async (version, download) => {
  if (process.env.LIC_C_SOURCES) await download(archiveDirectory());
  else setAlias(newestInCache, await ensureEntry(entryPath('openssl-sources', [version]), download));
};

/** Each `install` asks Debian for the newest accepted version, whatever the cache has. */
export const opensslArchive = {
  name: 'openssl-sources',
  prefix: newestInCache,
  install: () =>
    succeeds('Getting the sources of OpenSSL 3.5', () => {
      if (process.env.LIC_C_SOURCES) mkdirSync(archiveDirectory(), { recursive: true });
      return downloadDebianSource(debianSource, accepted, keep);
    }),
};

const main = async () => {
  process.exitCode = (await opensslArchive.install()) ? 0 : 1;
};

if (process.argv[1] === fileURLToPath(import.meta.url)) void main();
