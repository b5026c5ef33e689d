// Tells a server to reread its configuration without a signal, through two files in its data directory. Whoever may
// write there may ask, and no token, certificate or quorum is needed: those may be what the new configuration repairs.

import { access, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { replaceFile } from '@lic/common/src/files/replace-file.ts';
import { parseBySchema } from '@lic/core/internal';
import { errorCode, errorMessage, LicError, type Runtime } from '@lic/interfaces';
import { sleep } from '@lic/runtime/internal/async';
import * as z from 'zod';

/** How long a request waits for its answer, ms. */
export const rereadMsMax = 10_000;
const serverPollMs = 1_000;
const requesterPollMs = 50;

const outcomeSchema = z.discriminatedUnion('ok', [
  z.object({ ok: z.literal(true), needRestart: z.array(z.string()) }),
  z.object({ ok: z.literal(false), code: z.string(), message: z.string() }),
]);

/** The result of rereading: the changed keys that need a restart, or why nothing has changed. */
export type RereadOutcome = z.infer<typeof outcomeSchema>;

const filesIn = (data: string) => ({ request: join(data, 'reread.request'), answer: join(data, 'reread.answer') });

const exists = (path: string): Promise<boolean> =>
  access(path).then(
    () => true,
    () => false,
  );

/**
 * Calls `reread` for each request, until the result is disposed of. The old answer is removed before the request. So an
 * answer that exists once a request is gone was made after that request, however many processes ask.
 */
export function answerRereadRequests(data: string, runtime: Runtime, reread: () => Promise<RereadOutcome>): Disposable {
  const { request, answer } = filesIn(data);
  let isOver = false;
  const take = async (): Promise<void> => {
    if (isOver || !(await exists(request))) return;
    await rm(answer, { force: true });
    await rm(request, { force: true });
    await replaceFile(answer, JSON.stringify(await reread()), 0o640);
  };
  const poll = (): void => {
    // If the disk refuses, the requester gets no answer and says so.
    if (!isOver) runtime.setTimer(serverPollMs, () => void take().then(poll, poll), { keepAlive: false });
  };
  poll();
  return {
    [Symbol.dispose]() {
      isOver = true;
    },
  };
}

/** Asks the server of this data directory to reread its configuration. Throws `NO_SERVER` or `ADMIN_FAILED`. */
export async function requestReread(data: string, runtime: Runtime): Promise<RereadOutcome> {
  const { request, answer } = filesIn(data);
  const noServer = (why: string) => new LicError('NO_SERVER', `No server with the data directory ${data} ${why}`);
  await writeFile(request, '', { flag: 'wx' }).catch((error: unknown) => {
    if (errorCode(error) === 'ENOENT') throw noServer('has ever started.');
    if (errorCode(error) !== 'EEXIST')
      throw new LicError(
        'ADMIN_FAILED',
        `Could not write the request. Run this command as the server's user or as an administrator: ${errorMessage(error)}`,
      );
  });
  const untilMs = runtime.monotonic() + rereadMsMax;
  while (runtime.monotonic() < untilMs) {
    await sleep(runtime, requesterPollMs);
    const outcome = (await exists(request)) ? undefined : await readAnswer(answer).catch(() => undefined);
    if (outcome !== undefined) return outcome;
  }
  await rm(request, { force: true });
  throw noServer(
    `responded within ${rereadMsMax / 1_000} s. The server is not running, or can't write to that directory.`,
  );
}

/** Whether a server is watching this data directory. If so, it rereads its configuration. */
export async function takesRereadRequest(data: string, runtime: Runtime): Promise<boolean> {
  const { request } = filesIn(data);
  await writeFile(request, '');
  const untilMs = runtime.monotonic() + 3 * serverPollMs;
  while (runtime.monotonic() < untilMs) {
    await sleep(runtime, requesterPollMs);
    if (!(await exists(request))) return true;
  }
  await rm(request, { force: true });
  return false;
}

async function readAnswer(path: string): Promise<RereadOutcome> {
  return parseBySchema(outcomeSchema, JSON.parse(await readFile(path, 'utf8')));
}
