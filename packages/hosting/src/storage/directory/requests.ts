import { chmod, mkdir, readdir, readFile, rename, rm, unlink, writeFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { errorCode, errorMessage, LicError, type Logger, type Runtime, type Timer } from '@lic/interfaces';
import * as z from 'zod';
import { unlessMissing } from './files.ts';
import { layoutOf, requireStorage } from './layout.ts';

// Only the process that has a directory writes to it, so the vendor's commands leave their requests there as files.
// Whoever may write to the directory may send one, and the process needs no port or token for them.

const serveEveryMs = 500;
const lookEveryMs = 100;
/** A request that no process has taken in this time is withdrawn. */
const takeMsMax = 10_000;
const answerMsMax = 600_000;
const requestSuffix = '.request';

const answerSchema = z.union([
  z.object({ error: z.object({ code: z.string(), message: z.string() }) }),
  z.object({ result: z.unknown() }),
]);

interface RequestServerParts {
  readonly runtime: Runtime;
  readonly logger: Logger;
  /** Its result or error is the answer. */
  readonly handle: (request: unknown) => Promise<unknown>;
}

/** Answers the requests in a storage's directory, one at a time. The caller has opened that storage. */
export async function serveRequests(root: string, parts: RequestServerParts): Promise<{ close(): Promise<void> }> {
  const directory = layoutOf(resolve(root)).requests;
  // The sender of a request to an earlier process has given up.
  await rm(directory, { recursive: true, force: true });
  await mkdir(directory, { mode: 0o700 });
  let isClosed = false;
  let timer: Timer | undefined;
  const serve = async (): Promise<void> => {
    try {
      for (const name of await readdir(directory))
        if (name.endsWith(requestSuffix) && !isClosed) await answer(join(directory, name), parts);
    } catch (error) {
      if (!isClosed) parts.logger.warn("a command's request could not be answered", { why: errorMessage(error) });
    }
    if (!isClosed) timer = parts.runtime.setTimer(serveEveryMs, () => void serve(), { keepAlive: false });
  };
  void serve();
  return {
    async close() {
      isClosed = true;
      timer?.cancel();
      await rm(directory, { recursive: true, force: true, maxRetries: 3 });
    },
  };
}

/** Sends a request to the process that has a directory. Returns its result, or throws its error. */
export async function sendRequest(root: string, request: unknown, runtime: Runtime): Promise<unknown> {
  await requireStorage(root);
  const directory = layoutOf(root).requests;
  const path = join(directory, `${Buffer.from(runtime.random(8)).toString('hex')}${requestSuffix}`);
  const noProcess = new LicError('NOT_READY', `No hosting process runs on ${root}. Start lic hosting serve first.`);
  if ((await unlessMissing(readdir(directory))) === undefined) throw noProcess;
  await publish(path, request);
  const sentMs = runtime.monotonic();
  for (;;) {
    await new Promise<void>((resume) => runtime.setTimer(lookEveryMs, resume));
    const text = await unlessMissing(readFile(`${path}.answer`, 'utf8'));
    if (text !== undefined) {
      await rm(`${path}.answer`, { force: true });
      const answered = answerSchema.parse(JSON.parse(text));
      if ('error' in answered) throw new LicError(answered.error.code, answered.error.message);
      return answered.result;
    }
    const waitedMs = runtime.monotonic() - sentMs;
    if (waitedMs > takeMsMax && (await take(path))) throw noProcess;
    if (waitedMs > answerMsMax || (await unlessMissing(readdir(directory))) === undefined)
      throw new LicError('UNKNOWN', 'The hosting process has not answered. See its log, and repeat the command.');
  }
}

async function answer(path: string, { handle }: RequestServerParts): Promise<void> {
  const text = await unlessMissing(readFile(path, 'utf8'));
  if (text === undefined || !(await take(path))) return;
  let answered: z.infer<typeof answerSchema>;
  try {
    answered = { result: await handle(JSON.parse(text)) };
  } catch (error) {
    answered = { error: { code: errorCode(error), message: errorMessage(error) } };
  }
  await publish(`${path}.answer`, answered);
}

/** Removes a request. If its sender and the process both try that, only one gets true. */
async function take(path: string): Promise<boolean> {
  return (await unlessMissing(unlink(path).then(() => true))) ?? false;
}

async function publish(path: string, value: unknown): Promise<void> {
  const draft = `${path}.tmp`;
  await writeFile(draft, JSON.stringify(value));
  // The service's user has to read a request of root. The directory keeps all others out.
  await chmod(draft, 0o644);
  await rename(draft, path);
}
