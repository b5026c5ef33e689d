import type { Readable } from 'node:stream';
import { LicError } from '@lic/interfaces';

/** The longest line of commands on standard input. */
export const inputLineBytesMax = 4 * 1024 * 1024;

/** Destroys `input` with `FILE_TOO_LARGE` once a line is too long. Node's reader of lines has no limit. */
export function failAtLongLine(input: Readable): void {
  let lineBytes = 0;
  input.on('data', (chunk: Buffer) => {
    const end = chunk.lastIndexOf('\n');
    lineBytes = end < 0 ? lineBytes + chunk.length : chunk.length - end - 1;
    if (lineBytes > inputLineBytesMax)
      input.destroy(new LicError('FILE_TOO_LARGE', `A line of the input is longer than ${inputLineBytesMax} bytes.`));
  });
}
