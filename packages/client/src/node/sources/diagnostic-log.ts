import { appendFileSync, closeSync, constants, fstatSync, openSync, write, writeSync } from 'node:fs';
import { resolve } from 'node:path';
import { errorCode, type LogFields, type Logger, type Runtime } from '@lic/interfaces';
import { checkedLogger } from '../../options/client-logger.ts';
import { needsAcl, privateMode, setAclNow } from '../private-files.ts';

/** The most text that may wait to be written. Further lines are dropped. */
const waitingCharsMax = 65_536;
/** A reader that takes longer than this for one write counts as stalled, ms. */
const writeMsMax = 1000;

type Append = (line: string) => void;

/** The open logs that are not regular files. They stay open, since a pipe's reader would take a close for the end. */
const streams = new Map<string, Append>();

/** Adds the log that `LIC_LOG` names to the product's logger. Lines that can't be written immediately are dropped. */
export function withDiagnosticLog(logger: Logger, runtime: Runtime): Logger {
  const name = process.env['LIC_LOG'];
  if (!name) return logger;
  const target = name === 'stderr' ? name : resolve(name);
  const log = (level: Exclude<keyof Logger, 'child'>) => (message: string, fields?: LogFields) => {
    logger[level](message, fields);
    const head = `${new Date(runtime.now()).toISOString()} lic[${process.pid}]`;
    (streams.get(target) ?? open(target, runtime))(`${head} ${message} ${JSON.stringify(fields)}\n`);
  };
  return checkedLogger({ debug: log('debug'), info: log('info'), warn: log('warn'), error: log('error') });
}

function open(target: string, runtime: Runtime): Append {
  const file = target === 'stderr' ? reopenStandardError() : openOrCreate(target);
  const isRegular = fstatSync(file).isFile();
  if (isRegular && file !== 2) {
    closeSync(file);
    return (line) => appendFileSync(target, line, { mode: privateMode });
  }
  const mayBlock = !isRegular && (file === 2 || process.platform === 'win32');
  const append: Append = mayBlock ? inBackground(file, runtime) : (line) => void writeSync(file, line);
  streams.set(target, append);
  return append;
}

const openWithoutBlocking = (path: string, flags = 0): number =>
  openSync(path, constants.O_WRONLY | constants.O_APPEND | constants.O_NONBLOCK | flags, privateMode);

function openOrCreate(path: string): number {
  try {
    return openWithoutBlocking(path);
  } catch (error) {
    if (errorCode(error) !== 'ENOENT') throw error;
  }
  const file = openWithoutBlocking(path, constants.O_CREAT);
  // A product may exit right after its first line, so this can't wait for the event loop.
  if (needsAcl(path)) setAclNow(path);
  return file;
}

/**
 * Returns a descriptor for standard error. On Linux it opens a pipe or terminal again, to get flags that the product
 * and its children don't share.
 */
function reopenStandardError(): number {
  try {
    if (process.platform === 'linux' && !fstatSync(2).isFile()) return openWithoutBlocking('/proc/self/fd/2');
  } catch {
    // It is a socket, or another user's.
  }
  // Node makes a pipe or socket non-blocking when it creates this stream, until a child process inherits it.
  return process.stderr.fd ?? 2;
}

/** Writes in the thread pool, one text at a time. */
function inBackground(file: number, runtime: Runtime): Append {
  let waiting = '';
  let writingSinceMs: number | undefined;
  const flush = (): void => {
    writingSinceMs = waiting === '' ? undefined : runtime.monotonic();
    if (waiting !== '') write(file, waiting, flush);
    waiting = '';
  };
  process.once('exit', () => {
    try {
      if (writingSinceMs !== undefined && runtime.monotonic() - writingSinceMs < writeMsMax) writeSync(file, waiting);
    } catch {
      // The reader has stalled or is gone.
    }
  });
  return (line) => {
    if (waiting.length < waitingCharsMax) waiting += line;
    if (writingSinceMs === undefined) flush();
  };
}
