import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { builtOnce, needs } from './built-once.ts';
import { inRepository } from './repository.ts';
import { outputOf } from './shell.ts';

/** The directory of the C client. */
export const cSources = inRepository('clients/c');

/** The reason for skipping a test that builds the C client and runs these further commands. Empty if it can run. */
export function missingForC(...commands: readonly string[]): string {
  return (
    needs('cmake', 'ninja', 'cc', ...commands) || (existsSync('/usr/include/openssl/ssl.h') ? '' : 'needs libssl-dev')
  );
}

/**
 * Builds targets with a preset of `CMakePresets.json`, once for all tests. Resolves to the build directory, whose
 * `tests` has the programs.
 */
export function builtC(preset: string, targets: readonly string[], options: readonly string[] = []): Promise<string> {
  return builtOnce(`c-${preset}`, ['clients/c'], async (directory) => {
    const prefix = `-DCMAKE_INSTALL_PREFIX=${join(directory, 'prefix')}`;
    await outputOf(['cmake', '--preset', preset, '-B', directory, prefix, ...options], cSources);
    await outputOf(['nice', 'cmake', '--build', directory, '--parallel', '2', '--target', ...targets]);
  });
}

/** The optimized build, with the example product at `tests/hold`. */
export const releaseBuildOfC = (): Promise<string> => builtC('release', ['install', 'hold']);

/** The prefix that the C client is installed in: `include` and `lib`, with the files for CMake and pkg-config. */
export const installedC = async (): Promise<string> => join(await releaseBuildOfC(), 'prefix');
