import { errorCode, errorMessage, LicError, type Logger, type Runtime, type Timer } from '@lic/interfaces';
import { sleep } from '@lic/runtime/internal/async';
import * as z from 'zod';

// Only a running process changes a storage, so the vendor's commands leave their requests in it. Whoever may write to
// the storage may send one, and the process needs no port or token for them.

const serveEveryMs = 500;
const lookEveryMs = 100;
/** A request that its process has not taken in this time is withdrawn. */
const takeMsMax = 10_000;
const answerMsMax = 600_000;

const answerSchema = z.union([
  z.object({ error: z.object({ code: z.string(), message: z.string() }) }),
  z.object({ result: z.unknown() }),
]);

/** A request in JSON, with a random id of hexadecimal digits. */
export interface Letter {
  readonly id: string;
  readonly text: string;
}

/** Where commands leave their requests for one process. */
export interface Mailbox {
  /** The process's name in messages. */
  readonly name: string;
  /** Returns false if there is no room now. */
  post(letter: Letter): Promise<boolean>;
  /** Returns false if the process has taken the request. */
  withdraw(letter: Letter): Promise<boolean>;
  /** Removes the answer, and returns it. Undefined if there is none yet. */
  collect(id: string): Promise<string | undefined>;
  /** False once the process is known to have stopped, or is silent. */
  isServed(): Promise<boolean>;
}

/** The processes of one storage, as a command sees them. */
export interface Mailboxes extends AsyncDisposable {
  /** The storage's name in messages. */
  readonly name: string;
  /** The processes that may still run, in the order in which they should get work for this customer. */
  list(label: string | undefined): Promise<readonly Mailbox[]>;
}

/** A process's side of its {@link Mailbox}. */
export interface Inbox {
  /** Removes a request, and returns it. Undefined if there is none. */
  take(): Promise<Letter | undefined>;
  answer(id: string, text: string): Promise<void>;
  close(): Promise<void>;
}

interface RequestServerParts {
  readonly runtime: Runtime;
  readonly logger: Logger;
  /** Its result or error is the answer. */
  readonly handle: (request: unknown) => Promise<unknown>;
}

/** The names of the documents for requests in a shared store. */
export const requestDocuments = {
  mailboxOf: (processId: string): string => `request-to-${processId}`,
  answerOf: (id: string): string => `request-answer-${id}`,
};

export function isRequestDocument(name: string): boolean {
  return name.startsWith('request-');
}

/** Answers the requests in an inbox, one at a time. */
export function serveRequests(inbox: Inbox, parts: RequestServerParts): { close(): Promise<void> } {
  const { runtime, logger, handle } = parts;
  let isClosed = false;
  let isFailing = false;
  let timer: Timer | undefined;
  const serve = async (): Promise<void> => {
    try {
      const letter = await inbox.take();
      if (letter !== undefined) await inbox.answer(letter.id, JSON.stringify(await answerTo(letter, handle)));
      isFailing = false;
    } catch (error) {
      if (!isClosed && !isFailing)
        logger.warn('could not respond to requests from lic hosting commands', { why: errorMessage(error) });
      isFailing = true;
    }
    if (!isClosed) timer = runtime.setTimer(serveEveryMs, () => void serve(), { keepAlive: false });
  };
  void serve();
  return {
    close() {
      isClosed = true;
      timer?.cancel();
      return inbox.close();
    },
  };
}

/** Sends a request to a process, and throws its error. Resolves to undefined if it has stopped without taking it. */
export async function sendRequest(
  mailbox: Mailbox,
  request: unknown,
  runtime: Runtime,
): Promise<{ readonly result: unknown } | undefined> {
  const letter = { id: Buffer.from(runtime.random(8)).toString('hex'), text: JSON.stringify(request) };
  const startMs = runtime.monotonic();
  let isPosted = false;
  for (;;) {
    // This is read before the answer, since a process may answer and then stop.
    const isServed = await mailbox.isServed();
    const text = isPosted ? await mailbox.collect(letter.id) : undefined;
    if (text !== undefined) return resultOf(text);

    const waitedMs = runtime.monotonic() - startMs;
    if ((!isServed || waitedMs > takeMsMax) && (!isPosted || (await mailbox.withdraw(letter)))) {
      if (!isServed) return undefined;
      const message = `${mailbox.name} did not accept the request. The process has exited, or is busy with another command's request.`;
      throw new LicError('NOT_READY', message);
    }
    if (!isServed || waitedMs > answerMsMax)
      throw new LicError('UNKNOWN', `${mailbox.name} did not respond. Check its log, and rerun the command.`);

    isPosted ||= await mailbox.post(letter);
    await sleep(runtime, lookEveryMs);
  }
}

async function answerTo({ text }: Letter, handle: RequestServerParts['handle']): Promise<z.infer<typeof answerSchema>> {
  try {
    return { result: await handle(JSON.parse(text)) };
  } catch (error) {
    return { error: { code: errorCode(error), message: errorMessage(error) } };
  }
}

function resultOf(text: string): { readonly result: unknown } {
  const answer = answerSchema.parse(JSON.parse(text));
  if ('error' in answer) throw new LicError(answer.error.code, answer.error.message);
  return answer;
}
