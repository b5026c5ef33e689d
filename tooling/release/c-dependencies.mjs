// The third-party code in the released C libraries. This module runs before anything is installed, so it imports only
// Node's built-in modules.
import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { downloadDebianSources } from '../ci/unpack-debian.mjs';

/** `notices` are files whose first comment has a copyright notice that the dependency's LICENSE lacks. */
export const cDependencies = [
  {
    name: 'mbedtls',
    version: '3.6.6',
    license: 'Apache-2.0',
    notices: ['library/ssl_tls.c'],
    file: 'mbedtls_3.6.6.orig.tar.bz2',
    sha256: '8fb65fae8dcae5840f793c0a334860a411f884cc537ea290ce1c52bb64ca007a',
    origin: "the upstream archive in Debian 13's source package mbedtls",
  },
  {
    // Only its verification of Ed25519 signatures is linked. CVE-2025-69277, which Debian patches, is elsewhere.
    name: 'libsodium',
    version: '1.0.18',
    license: 'ISC',
    notices: ['src/libsodium/crypto_hash/sha512/cp/hash_sha512_cp.c'],
    file: 'libsodium_1.0.18.orig.tar.gz',
    sha256: 'd59323c6b712a1519a5daf710b68f5e7fde57040845ffec53850911f10a5d4f4',
    origin: "the upstream archive in Debian 13's source package libsodium",
  },
];

/** The start-up code and `printf` that zig links into the DLLs. */
export const windowsRuntime = { name: 'mingw-w64', version: '13.0.0', license: 'ZPL-2.1', notices: ['gdtoa/gdtoa.c'] };

/** The directory with each dependency's `file`. */
export const cSourceArchives = resolve(
  process.env.LIC_C_SOURCES || fileURLToPath(new URL('../../node_modules/.debian-c-sources', import.meta.url)),
);

/** Says which archives are missing. Empty if none is. */
export const missingCSources = () => {
  const absent = cDependencies.map(({ file }) => file).filter((file) => !existsSync(join(cSourceArchives, file)));
  const remedy = 'run node tooling/release/c-dependencies.mjs on Debian, or set LIC_C_SOURCES';
  return absent.length === 0 ? '' : `needs ${absent.join(' and ')} in ${cSourceArchives}: ${remedy}`;
};

export const downloadCSources = () => {
  if (missingCSources() === '') return;
  const packages = cDependencies.map(({ name }) => name);
  const title = `the sources of ${packages.join(' and ')}`;
  downloadDebianSources({ title, release: 'trixie', packages, directory: cSourceArchives });
};

if (process.argv[1] === fileURLToPath(import.meta.url)) downloadCSources();
