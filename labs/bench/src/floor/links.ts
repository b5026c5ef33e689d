import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';

/** Connects to the other two processes. */
export function othersAt(ports: readonly string[]): Promise<readonly Socket[]> {
  return Promise.all(
    ports.map(async (port) => {
      const socket = connect({ port: Number(port), host: '127.0.0.1', noDelay: true });
      await once(socket, 'connect');
      return socket;
    }),
  );
}

/** Accepts clients and prints the port. The process exits with its parent. */
export function listen(readerFor: (client: Socket) => (chunk: Buffer) => void): void {
  const server = createServer({ noDelay: true }, (client) => {
    client.on('error', () => {});
    client.on('data', readerFor(client));
  });
  server.listen(0, '127.0.0.1', () => {
    const address = server.address();
    console.log(typeof address === 'object' ? address?.port : undefined);
  });
  process.stdin.resume().on('end', () => process.exit());
}

/** Acknowledges a number of newly durable commands. */
export function acknowledge(socket: Socket, commands: number): void {
  const count = Buffer.alloc(4);
  count.writeUInt32LE(commands);
  socket.write(count);
}

/** Calls `onCount` with the number of commands in each acknowledgement. */
export function onAcknowledged(socket: Socket, onCount: (commands: number) => void): void {
  let rest = Buffer.alloc(0);
  socket.on('data', (chunk) => {
    const bytes = rest.length === 0 ? chunk : Buffer.concat([rest, chunk]);
    let at = 0;
    for (; at + 4 <= bytes.length; at += 4) onCount(bytes.readUInt32LE(at));
    rest = bytes.subarray(at);
  });
}
