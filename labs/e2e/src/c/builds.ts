import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { builtOnce } from '@lic/support/built-once';
import { builtC, missingForC } from '@lic/support/c-build';
import { inTool } from '@lic/support/cache';
import { outputOf } from '@lic/support/shell';
import { missingForWine } from '../windows/wine.ts';

/** OpenSSL for Windows, where tooling/ci/conda-programs.mjs installs it. */
export const windowsOpenssl = inTool('openssl.exe', 'Library');

/** The reason for skipping the tests of the Windows build. Empty if they can run. */
export const missingForWindows = (): string =>
  missingForC('x86_64-w64-mingw32-gcc') ||
  missingForWine() ||
  (existsSync(windowsOpenssl) ? '' : "needs conda-forge's openssl for win-64");

/** With AddressSanitizer, UndefinedBehaviorSanitizer and libFuzzer. */
export const sanitizedBuild = (): Promise<string> =>
  builtC('fuzz', ['unit', 'scenarios', 'api', 'fuzz', 'activation-allocations']);

/** With ThreadSanitizer. */
export const threadsBuild = (): Promise<string> => builtC('threads', ['api']);

/** Installed into its directory `prefix`. */
export const windowsBuild = (): Promise<string> =>
  builtC('windows', ['install/local', 'api'], [`-DOPENSSL_ROOT_DIR=${windowsOpenssl}`]);

/** The reason for skipping the tests that need {@link germanLocale}. Empty if they can run. */
export const missingLocales = (): string => (existsSync('/usr/share/i18n/locales/de_DE') ? '' : 'needs locales');

/** The assignments for `env` that select a locale with a decimal comma. */
export async function germanLocale(): Promise<readonly string[]> {
  const compile = (directory: string) =>
    outputOf(['localedef', '-i', 'de_DE', '-f', 'ISO-8859-1', join(directory, 'de_DE')]);
  return [`LOCPATH=${await builtOnce('locale', ['labs/e2e/src/c/builds.ts'], compile)}`, 'LC_ALL=de_DE'];
}

/** The title of a suite, with the reason if it is skipped. */
export const titled = (title: string, missing: string): string => (missing === '' ? title : `${title} (${missing})`);
