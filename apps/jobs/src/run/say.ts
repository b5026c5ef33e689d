import { writeSync } from 'node:fs';
import { backgroundOutput } from '@lic/common/src/output/background-output.ts';
import type { LineBuffer } from '@lic/common/src/output/line-buffer.ts';

let isInBackground = false;
let output: LineBuffer | undefined;

/**
 * From now on {@link say} never blocks: the program may fill the pipe, and its seat must still be renewed. The process
 * waits for the reader only at its end, so that the program's exit code is kept.
 */
export function sayInBackground(): void {
  isInBackground = true;
}

/**
 * Prints a message beside a program's output. It does not use `process.stderr`, since Node would make the standard
 * error of the program non-blocking if both are one pipe.
 */
export function say(text: string): void {
  const line = `lic: ${text}\n`;
  if (isInBackground) {
    output ??= backgroundOutput(2, { keepAlive: true });
    output.write(line);
    return;
  }
  try {
    writeSync(2, line);
  } catch {
    // The reader is gone, and the program continues.
  }
}
