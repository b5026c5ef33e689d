import { execFile } from 'node:child_process';
import { errorCode, LicError } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { pullFailuresPath } from '../../config/data-paths.ts';
import type { Puller } from '../../daemon/pull-loop.ts';
import { readOwnFile } from '../../files/read-own-file.ts';
import { replaceFile } from '../../files/replace-file.ts';
import { ownCommand } from '../../system/own-command.ts';
import { readRecord } from './local-site.ts';

/** How long one pull may take, ms. Then its process is killed. */
const pullMsMax = 120_000;

/**
 * Runs `lic license pull` in a child process, for the server of the configuration at this absolute path. So the server
 * loads none of that code, and neither a slow name lookup nor the vendor's answer can delay or crash it.
 */
export function processPuller(config: string, data: string): Puller {
  const path = pullFailuresPath(data);
  return {
    async mode() {
      const record = await readRecord(config);
      return record === undefined ? 'none' : record.pulls === true ? 'on' : 'manual';
    },
    pull: () => pullInChild(config),
    readFailures: () =>
      readOwnFile(path).then(
        (text) => Math.max(0, Number.parseInt(text, 10) || 0),
        (error: unknown) => {
          if (errorCode(error) !== 'ENOENT') throw error;
          return 0;
        },
      ),
    writeFailures: (count) => replaceFile(path, `${count}\n`),
  };
}

async function pullInChild(config: string): Promise<string | undefined> {
  const options = { timeout: pullMsMax, killSignal: 'SIGKILL', windowsHide: true } as const;
  const line = await new Promise<string>((resolve, reject) => {
    const child = execFile(...ownCommand('license', 'pull', '--json', '-c', config), options, (error, stdout) => {
      forget?.();
      if (stdout === '') reject(new Error(error?.message ?? 'The pull has printed nothing.'));
      else resolve(stdout);
    });
    const forget = runtime.onExit?.(() => child.kill('SIGKILL'));
  });
  // The line is not validated, since this program wrote it.
  const outcome = JSON.parse(line) as { ok: boolean; changed?: boolean; code: string; message: string };
  // A file that needs an administrator has arrived, and has its own notice.
  if (!outcome.ok && outcome.code !== 'NOT_CONFIRMED') throw new LicError(outcome.code, outcome.message);
  return outcome.changed === true ? outcome.message : undefined;
}
