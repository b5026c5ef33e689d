import { existsSync } from 'node:fs';
import { builtC, missingForC } from '@lic/support/c-build';
import { inRepository } from '@lic/support/repository';

/** OpenSSL for Windows, where tooling/ci/conda-programs.mjs installs it. */
export const windowsOpenssl = inRepository('node_modules/.conda-openssl.exe/Library');

/** The reason for skipping the tests of the Windows build. Empty if they can run. */
export const missingForWindows = (): string =>
  missingForC('x86_64-w64-mingw32-gcc', 'wine') ||
  (existsSync(windowsOpenssl) ? '' : "needs conda-forge's openssl for win-64");

/** With AddressSanitizer, UndefinedBehaviorSanitizer and libFuzzer. */
export const sanitizedBuild = (): Promise<string> => builtC('fuzz', ['unit', 'api', 'fuzz']);

/** With ThreadSanitizer. */
export const threadsBuild = (): Promise<string> => builtC('threads', ['api']);

/** Installed into its directory `prefix`. */
export const windowsBuild = (): Promise<string> =>
  builtC('windows', ['install/local', 'api'], [`-DOPENSSL_ROOT_DIR=${windowsOpenssl}`]);

/** The title of a suite, with the reason if it is skipped. */
export const titled = (title: string, missing: string): string => (missing === '' ? title : `${title} (${missing})`);
