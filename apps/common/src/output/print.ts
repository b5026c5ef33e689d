import { writeFileSync } from 'node:fs';
import { Socket } from 'node:net';
import { stripVTControlCharacters, styleText } from 'node:util';
import { plain, visible } from '@lic/runtime/internal/text';
import { backgroundOutput } from './background-output.ts';
import type { LineBuffer } from './line-buffer.ts';
import { isClosedPipe, type WriteFailure, writeFailureOf } from './write-failure.ts';

export { plain, visible };

type Style = 'red' | 'green' | 'yellow' | 'cyan' | 'bold' | 'dim';

type Outputs = Partial<Record<'stdout' | 'stderr', LineBuffer>>;

let background: Outputs | undefined;
let isLog = false;
let isProgress = false;
/** The first failed write to standard output. */
let failure: WriteFailure | undefined;
let writes = 0;

/** From now on printing never blocks, and drops lines if a reader stalls. For commands that hold seats. */
export function printInBackground(): void {
  background ??= {};
}

/** From now on standard output is a log: a failed write causes only a warning, and later lines are tried again. */
export function printAsLog(): void {
  isLog = true;
}

/** From now on {@link print} writes to standard error, so that standard output has only what {@link printResult} writes. */
export function printAsProgress(): void {
  isProgress = true;
}

/** The number of writes to standard output so far. */
export function outputWrites(): number {
  return writes;
}

/** Waits for the writes to standard output, and returns why the result is incomplete, if it is. */
export async function outputFailure(): Promise<WriteFailure | undefined> {
  if (writes > 0 && background === undefined) {
    const { stdout } = process;
    // A stream reports even an immediate error only at the next tick.
    await new Promise((resolve) => (stdout.writableLength > 0 ? stdout.write('', resolve) : process.nextTick(resolve)));
  }
  return isLog ? undefined : failure;
}

/** Never throws, because a failed write must not release a seat, stop a server, or interrupt a change halfway. */
function write(name: keyof Outputs, text: string, onFailure: (failure: WriteFailure) => void): void {
  const descriptor = name === 'stdout' ? 1 : 2;
  if (background !== undefined) {
    background[name] ??= backgroundOutput(descriptor, { onFailure });
    background[name].write(text);
    return;
  }
  const onWritten = (error?: Error | null): void => {
    const failed = error ? writeFailureOf(error as NodeJS.ErrnoException) : undefined;
    if (failed !== undefined && !isClosedPipe(failed.code)) onFailure(failed);
  };
  const stream: NodeJS.WritableStream & { readonly fd?: number } = process[name];
  // Terminals and pipes are sockets. Node's stream for files ignores short writes, and for block devices all data.
  if (stream.fd === undefined || stream instanceof Socket) {
    if (stream.listenerCount('error') === 0) stream.on('error', () => {});
    stream.write(text, onWritten);
    return;
  }
  try {
    writeFileSync(descriptor, text);
  } catch (error) {
    onWritten(error as Error);
  }
}

function noteFailure(failed: WriteFailure): void {
  if (failure !== undefined) return;
  failure = failed;
  if (isLog || background !== undefined)
    printError(`Warning: Standard output can't be written: ${failed.reason}. The command keeps running.`);
}

/** Writes to standard output, which Node opens at the first use. */
export function writeOut(text: string): void {
  writes++;
  // A result that is cut off is better than one with a gap.
  if (failure === undefined || isLog || background !== undefined) write('stdout', text, noteFailure);
}

export function writeError(text: string): void {
  write('stderr', text, () => {});
}

export function print(line: string): void {
  if (isProgress) printError(line);
  else printResult(line);
}

export function printResult(line: string): void {
  writeOut(`${visible(line)}\n`);
}

/** Prints to standard error, for everything that is not the result. */
export function printError(line: string): void {
  writeError(`${visible(line)}\n`);
}

/** The output stream, which determines whether colours are used. */
export type Stream = Pick<NodeJS.WriteStream, 'isTTY'>;

/** Colours text if the stream is a terminal and NO_COLOR is not set. */
export function style(format: Style, text: string, stream: Stream = process.stdout): string {
  return stream.isTTY && process.env['NO_COLOR'] === undefined
    ? styleText(format, text, { validateStream: false })
    : text;
}

/** Prints columns as wide as their widest cell. Cells may be styled. `right`: the columns that are aligned right. */
export function printTable(
  head: readonly string[],
  rows: readonly (readonly string[])[],
  right?: ReadonlySet<number>,
): void {
  const widths = head.map((title, column) =>
    rows.reduce((width, row) => Math.max(width, visibleLength(row[column] ?? '')), title.length),
  );
  const line = (cells: readonly string[]): string =>
    cells
      .map((cell, column) => {
        const padding = ' '.repeat(Math.max(0, (widths[column] ?? 0) - visibleLength(cell)));
        return right?.has(column) ? padding + cell : cell + padding;
      })
      .join('  ')
      .trimEnd();
  print(style('dim', line(head)));
  for (const row of rows) print(line(row));
}

function visibleLength(text: string): number {
  return stripVTControlCharacters(text).length;
}
