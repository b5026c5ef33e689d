import { spawn } from 'node:child_process';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { replaceFile } from '@lic/common/src/files/replace-file.ts';
import { printError } from '@lic/common/src/output/print.ts';
import { makeTemporaryDirectory } from '@lic/common/src/system/temporary-directories.ts';
import { errorMessage } from '@lic/interfaces';

const openers: Partial<Record<NodeJS.Platform, string>> = { darwin: 'open', win32: 'explorer' };

/**
 * Opens a URL in the user's browser, if there is one. Any local user can read the arguments of a process, so the
 * browser gets a private file that redirects to the URL. Disposing of the result deletes that file.
 */
export function openBrowser(url: string): Promise<AsyncDisposable | undefined> {
  return openThroughFile(url).catch((error: unknown) => {
    printError(`The browser can't be opened, so open the address yourself. ${errorMessage(error)}`);
    return undefined;
  });
}

async function openThroughFile(url: string): Promise<AsyncDisposable> {
  const directory = makeTemporaryDirectory('lic-console-');
  const file = join(directory, 'console.html');
  const escaped = url.replaceAll(/[&"<>]/g, (character) => `&#${character.charCodeAt(0)};`);
  await replaceFile(file, `<!doctype html><meta http-equiv="refresh" content="0;url=${escaped}">`, 'private');
  const opener = process.env['BROWSER'] || (openers[process.platform] ?? 'xdg-open');
  const { LIC_ADMIN_TOKEN: _secret, ...env } = process.env;
  spawn(opener, [file], { env, stdio: 'ignore', detached: true })
    // The address is printed, too.
    .on('error', () => {})
    .unref();
  return { [Symbol.asyncDispose]: () => rm(directory, { recursive: true, force: true }) };
}
