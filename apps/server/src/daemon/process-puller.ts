import { execFile } from 'node:child_process';
import { pullFailuresPath } from '@lic/common/src/config/data-paths.ts';
import { readOwnFile } from '@lic/common/src/files/read-own-file.ts';
import { replaceFile } from '@lic/common/src/files/replace-file.ts';
import { childFailure } from '@lic/common/src/system/child-failure.ts';
import { ownCommand } from '@lic/common/src/system/own-command.ts';
import { errorCode, LicError } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { readRecord } from '../site/local-site.ts';
import type { Puller } from './pull-loop.ts';
import type { SavedOutcome } from './pulled-license.ts';

/** How long one pull may take, ms. Then its process is killed. */
const pullMsMax = 120_000;

/**
 * Runs `lic license pull` in a child process, for the server of the configuration at this absolute path. So the server
 * loads none of that code, and neither a slow name lookup nor the vendor's answer can delay or crash it.
 */
export function processPuller(config: string, data: string): Puller & { loadSaved(): Promise<SavedOutcome> } {
  const path = pullFailuresPath(data);
  return {
    async mode() {
      const record = await readRecord(config);
      if (record === undefined) return 'none';
      return record.pulls === true ? 'on' : 'manual';
    },
    async pull() {
      const { changed, message } = await pullInChild(config);
      return changed === true ? message : undefined;
    },
    async loadSaved() {
      if ((await readRecord(config)) === undefined) return { kind: 'heldBack', dueMs: Infinity };
      const { ok, message, details } = await pullInChild(config, '--saved');
      if (ok) return { kind: 'loaded', message };
      return { kind: 'heldBack', dueMs: details?.dueAt === undefined ? Infinity : Date.parse(details.dueAt) };
    },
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

/** The line that `lic license pull --json` prints. */
interface PullLine {
  readonly ok: boolean;
  readonly changed?: boolean;
  readonly code: string;
  readonly message: string;
  readonly details?: { readonly dueAt?: string; readonly replacedAt?: string };
}

/** Throws the command's error, unless the vendor has answered and the answer needs an administrator. */
async function pullInChild(config: string, ...flags: readonly string[]): Promise<PullLine> {
  const options = { timeout: pullMsMax, killSignal: 'SIGKILL', windowsHide: true } as const;
  const line = await new Promise<string>((resolve, reject) => {
    const child = execFile(
      ...ownCommand('license', 'pull', '--json', '-c', config, ...flags),
      options,
      (error, stdout) => {
        forget?.();
        if (stdout !== '') return resolve(stdout);
        const why = childFailure('`lic license pull`', child.pid === undefined ? error : undefined);
        reject(new Error(why ?? error?.message ?? '`lic license pull` produced no output.'));
      },
    );
    const forget = runtime.onExit?.(() => child.kill('SIGKILL'));
  });
  // The line is not validated, since this program wrote it.
  const outcome = JSON.parse(line) as PullLine;
  // A file that is held back and a replacement have their own notices.
  const hasNotice = outcome.code === 'NOT_CONFIRMED' || outcome.details?.replacedAt !== undefined;
  if (!outcome.ok && !hasNotice) throw new LicError(outcome.code, outcome.message);
  return outcome;
}
