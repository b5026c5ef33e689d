import { closeSync, fstatSync } from 'node:fs';
import { isatty } from 'node:tty';

/**
 * Closes the standard streams whose terminal is gone. On exit Node resets the terminal of each open stream, and aborts
 * if that terminal is gone.
 */
export function closeLostStreams(): void {
  for (const stream of [0, 1, 2])
    try {
      if (fstatSync(stream).isCharacterDevice() && !isatty(stream)) closeSync(stream);
    } catch {
      // Already closed.
    }
}
