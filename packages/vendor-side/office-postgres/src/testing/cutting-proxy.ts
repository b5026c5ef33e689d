import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { onTestFinished } from 'vitest';

/** The types of the messages that end a statement: Sync and Query. */
const ends = new Set(Buffer.from('SQ'));

/**
 * Forwards plain connections to a server. After `stepsLeft` statements, it cuts the connection of the next one. The
 * server gets that statement every other time, so a commit is sometimes lost, and sometimes only its answer.
 */
export async function cuttingProxy(serverPort: number): Promise<{ port: number; stepsLeft: number }> {
  const proxy = { port: 0, stepsLeft: Infinity };
  let cuts = 0;
  const listener = createServer({ noDelay: true }, (client) => {
    const server = connect({ host: '127.0.0.1', port: serverPort, noDelay: true });
    // The first message has no type.
    let [unsent, typeBytes] = [Buffer.alloc(0), 0];
    server.pipe(client);
    client.on('error', () => {}).on('close', () => server.destroy());
    server.on('error', () => {}).on('close', () => client.destroy());
    client.on('data', (chunk: Buffer) => {
      unsent = Buffer.concat([unsent, chunk]);
      while (!server.writableEnded && unsent.length >= typeBytes + 4) {
        const length = typeBytes + unsent.readInt32BE(typeBytes);
        if (unsent.length < length) return;
        const message = unsent.subarray(0, length);
        if (typeBytes === 1 && ends.has(message.readUInt8()) && proxy.stepsLeft-- === 0)
          server
            .unpipe(client)
            .resume()
            .end(cuts++ % 2 === 0 ? message : '');
        else server.write(message);
        [unsent, typeBytes] = [unsent.subarray(length), 1];
      }
    });
  });
  await once(listener.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void listener.close());
  proxy.port = (listener.address() as AddressInfo).port;
  return proxy;
}
