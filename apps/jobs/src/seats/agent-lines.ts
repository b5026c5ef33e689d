import type { Socket } from 'node:net';

/** Longest line in either direction, characters. Denials are shorter. */
export const lineCharsMax = 65_536;

/** Calls `onLine` for each received line. A line that is too long ends the connection. */
export function readLines(socket: Socket, onLine: (line: string) => void): void {
  let rest = '';
  socket.setEncoding('utf8');
  socket.on('data', (chunk: string) => {
    const lines = (rest + chunk).split('\n');
    rest = lines.pop() ?? '';
    for (const line of lines) if (line.trim() !== '' && !socket.destroyed) onLine(line);
    if (rest.length > lineCharsMax) socket.destroy();
  });
}
