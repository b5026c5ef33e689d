// The libraries that `npm run release` builds, which contain a static OpenSSL 3.5.
import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { cSources, missingForC } from '@lic/support/c-build';
import { inTool } from '@lic/support/cache';
import { outputOf, sh } from '@lic/support/shell';
import { callReleaseTool } from '../release-tool.ts';

export const zig = inTool('zig', 'bin/zig');
export const oldestGlibc = {
  x64: inTool('glibc-x64', 'x86_64-conda-linux-gnu/sysroot'),
  arm64: inTool('glibc-arm64', 'aarch64-conda-linux-gnu/sysroot'),
};

/** The reason for skipping a test of these libraries that runs these further commands. Empty if it can run. */
export function missingForReleased(...commands: readonly string[]): string {
  const paths = [zig, ...Object.values(oldestGlibc), inTool('openssl-sources')];
  return (
    missingForC('llvm-objcopy', 'x86_64-w64-mingw32-ld', ...commands) ||
    (paths.every(existsSync) ? '' : 'needs zig, glibc 2.17 and the sources of OpenSSL: node tooling/ci/install.mjs')
  );
}

/** Resolves to a build directory whose `tests` has these programs, made of the same objects as the libraries. */
export const releasedBuild = (platform: string, programs: readonly string[]): Promise<string> =>
  callReleaseTool('c-libraries', 'buildCLibraries', platform, programs);

/** Packs a platform's archive and unpacks it below `parent`. Resolves to the directory with `include` and `lib`. */
export async function unpackedRelease(platform: string, parent: string): Promise<string> {
  const [, archive] = await callReleaseTool<readonly string[]>('c-client', 'packCClient', parent, [platform]);
  const prefix = join(parent, platform);
  mkdirSync(prefix);
  await sh(`tar -xf '${archive}' --strip-components=1`, prefix);
  return prefix;
}

/** The functions of lic.h, sorted. */
export const publicFunctions = (): readonly string[] | undefined =>
  readFileSync(join(cSources, 'include/lic.h'), 'utf8')
    .match(/(?<=^LIC_API .*?)lic_\w+(?=\()/gm)
    ?.toSorted();

/** The sorted names that `llvm-nm` lists with these arguments, without their versions. */
export const symbolsOf = async (...args: readonly string[]): Promise<readonly string[] | undefined> =>
  (await outputOf(['llvm-nm', ...args])).match(/(?<=^[\da-f ]{16} \w )[^\s@]+/gm)?.toSorted();

/** The libraries that a shared library of any platform names. */
export const librariesOf = async (path: string): Promise<readonly string[]> =>
  (await outputOf(['llvm-readobj', '--needed-libs', path])).match(/(?<=^ {2})\S+/gm) ?? [];

/** The functions of a static library for Linux that refer to a symbol. */
export async function callersOf(symbol: string, library: string): Promise<readonly string[]> {
  const sections = (await outputOf(['llvm-objdump', '--reloc', library])).split('RELOCATION RECORDS FOR [');
  const reference = new RegExp(` ${symbol}\\b`);
  return sections
    .filter((section) => reference.test(section))
    .map((section) => section.slice(0, section.indexOf(']')).replace(/^\.text\.(unlikely\.)?/, ''));
}
