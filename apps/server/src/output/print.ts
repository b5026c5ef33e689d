import { styleText } from 'node:util';
import { plain, visible } from '@lic/interfaces';
import { backgroundOutput } from './background-output.ts';
import type { LineBuffer } from './line-buffer.ts';

export { plain, visible };

type Style = 'red' | 'green' | 'yellow' | 'cyan' | 'bold' | 'dim';

type Outputs = Partial<Record<'stdout' | 'stderr', LineBuffer>>;

let background: Outputs | undefined;

/** From now on printing never blocks, and drops lines if a reader stalls. For commands that hold seats. */
export function printInBackground(): void {
  background ??= {};
}

/** Ignores errors: a closed reader (`| head`) must not release a seat or stop a server. */
function write(name: keyof Outputs, text: string): void {
  if (background !== undefined) {
    background[name] ??= backgroundOutput(name === 'stdout' ? 1 : 2);
    background[name].write(text);
    return;
  }
  const stream = process[name];
  if (stream.listenerCount('error') === 0) stream.on('error', () => {});
  stream.write(text);
}

/** Writes to standard output, which Node opens at the first use. */
export function writeOut(text: string): void {
  write('stdout', text);
}

export function writeError(text: string): void {
  write('stderr', text);
}

export function print(line: string): void {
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
  // biome-ignore lint/suspicious/noControlCharactersInRegex: an escape sequence begins with one.
  return text.replace(/\u001b\[[0-9;]*m/g, '').length;
}
