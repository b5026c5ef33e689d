import { createInterface } from 'node:readline';
import { whyNoFile } from '@lic/common/src/files/read-file.ts';
import { writeOut } from '@lic/common/src/output/print.ts';
import { lowerOwnPriority } from '@lic/common/src/system/own-priority.ts';
import { errorCode, errorMessage, isLicError } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { directoryReader, withEstimates } from '@lic/usage/node';
import { type ReaderAnswer, type ReaderRequest, readerLimits } from '../../daemon/usage-process.ts';

/** The server passes each method the argument that it takes. */
type Methods = Readonly<Partial<Record<ReaderRequest['method'], (argument: never) => Promise<unknown>>>>;

/**
 * `lic report read`, a hidden command that servers run as a child process. It answers the requests on its standard
 * input, one line of JSON each, until the input ends.
 */
export async function readUsage(directory: string): Promise<number> {
  lowerOwnPriority();
  let current = open(directory);
  for await (const line of createInterface({ input: process.stdin })) {
    const request = JSON.parse(line) as ReaderRequest;
    // A reader keeps tables and estimates, so each record of a hosting process gets a new one.
    if (request.directory !== undefined && request.directory !== current.directory) current = open(request.directory);
    void answer(current.reader, request).then(writeOut);
  }
  return process.exit(0);
}

function open(directory: string) {
  return { directory, reader: withEstimates(directoryReader(directory, { whyRefused: whyNoFile }), runtime) };
}

async function answer(reader: Methods, { id, method, argument }: ReaderRequest): Promise<string> {
  const lineOf = (content: ReaderAnswer<unknown>) => `${JSON.stringify({ id, ...content })}\n`;
  try {
    const line = lineOf({ result: (await reader[method]?.(argument as never)) ?? null });
    if (line.length <= readerLimits.answerBytes) return line;
    const message = 'The response is too large. Request a shorter period or fewer features, or use `lic report`.';
    return lineOf({ code: 'USAGE_RECORD_UNREADABLE', message });
  } catch (error) {
    const isRefusal = isLicError(error, 'BAD_MESSAGE') || isLicError(error, 'STATEMENT_UNAVAILABLE');
    return lineOf({ code: isRefusal ? errorCode(error) : 'USAGE_RECORD_UNREADABLE', message: errorMessage(error) });
  }
}
