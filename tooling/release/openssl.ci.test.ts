// Which archive of OpenSSL a build gets. labs/e2e/src/c tests what is built from it.
import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { outputOf, sh } from '@lic/support/shell';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { entryPath } from '../ci/cache.mjs';
import { missingCSources, opensslSource } from './c-dependencies.mjs';
import { missingForCLibraries } from './c-toolchain.mjs';
import { builtOpenssl, opensslKey } from './openssl.mjs';

const missing = missingForCLibraries();
let directory: TemporaryDirectory;

beforeEach(async () => {
  directory = await TemporaryDirectory.make();
  vi.stubEnv('LIC_C_SOURCES', directory.path);
});
afterEach(async () => {
  vi.unstubAllEnvs();
  await directory[Symbol.asyncDispose]();
});

/** Downloads with an apt that leaves a part of the archive for a version that is not served. */
async function download(served: readonly string[], into = directory.at('got')): Promise<void> {
  const apt = `#!/bin/bash
    case "$*" in
      *showsrc*) printf 'Version: %s-1~deb13u1\\n' 3.5.6 3.5.99 3.6.200 3.5.100 3.5.101 ;;
      *openssl=*) version=$(grep -oP '(?<=openssl=)[\\d.]+' <<<"$*"); touch openssl_$version.orig.tar.gz
        grep -qwF $version <<<'${served.join(' ')}' ;;
    esac`;
  mkdirSync(directory.at('bin'), { recursive: true });
  for (const name of ['apt-get', 'apt-cache']) writeFileSync(directory.at('bin', name), apt, { mode: 0o755 });
  const variables = [
    `PATH=${directory.at('bin')}:${process.env.PATH}`,
    `LIC_C_SOURCES=${into}`,
    `LIC_CACHE=${directory.at('cache')}`,
  ];
  await outputOf(['env', ...variables, process.execPath, join(import.meta.dirname, 'c-dependencies.mjs')]);
}

it('downloads the newest 3.5 that is served', async () => {
  await download(['3.5.99', '3.5.100', '3.6.200']);
  expect(readdirSync(directory.at('got'))).toEqual(['openssl_3.5.100.orig.tar.gz']);
});

it('downloads a newer version although the cache has one, and no version twice', async () => {
  const newest = entryPath('newest-openssl-sources', ['trixie'], directory.at('cache'));
  await download(['3.5.99'], '');
  expect(readdirSync(newest)).toEqual(['openssl_3.5.99.orig.tar.gz']);
  await download(['3.5.99', '3.5.100'], '');
  await download([], '');
  expect(readdirSync(newest)).toEqual(['openssl_3.5.100.orig.tar.gz']);
});

it('downloads nothing below the floor or of another series', async () => {
  await expect(download(['3.5.6', '3.6.200'])).rejects.toThrow(/No suitable version is served.*3\.5\.101/);
  expect(readdirSync(directory.at('got'))).toEqual([]);
});

it("takes the newest saved archive from the floor on, under Debian's name or that of a release", () => {
  for (const name of ['openssl-3.5.6.tar.gz', 'openssl-3.6.200.tar.gz', 'openssl-3.5.200.tar.gz.asc'])
    writeFileSync(directory.at(name), '');
  expect(missingCSources()).toMatch(/^needs openssl-3\.5\.N\.tar\.gz, 3\.5\.7 or later.*LIC_C_SOURCES/);
  writeFileSync(directory.at('openssl_3.5.7.orig.tar.gz'), '');
  expect(opensslSource().version).toBe('3.5.7');
  writeFileSync(directory.at('openssl-3.5.10.tar.gz'), '');
  expect(opensslSource().version).toBe('3.5.10');
});

it('uses no cached build of another archive, and refuses an old version under a newer name', async ({ skip }) => {
  skip(missing !== '', missing);
  writeFileSync(directory.at('openssl-3.5.99.tar.gz'), '');
  const earlier = await opensslKey('linux-x64');
  const script = `mkdir old; printf 'MAJOR=3\\nMINOR=5\\nPATCH=1\\n' >old/VERSION.dat
    tar --mtime=@0 -czf openssl-3.5.99.tar.gz old`;
  await sh(script, directory.path);
  expect(await opensslKey('linux-x64')).not.toBe(earlier);
  await expect(builtOpenssl('linux-x64')).rejects.toThrow('does not contain OpenSSL 3.5.99');
});
