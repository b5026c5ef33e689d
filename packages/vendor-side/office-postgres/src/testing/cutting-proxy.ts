import { TcpProxy } from '@lic/support/tcp-proxy';
import { onTestFinished } from 'vitest';

/** The types of the messages that end a statement: Sync and Query. */
const ends = new Set(Buffer.from('SQ'));

/**
 * Forwards plain connections to a server. After `stepsLeft` statements, it cuts the connection of the next one. The
 * server gets that statement every other time, so a commit is sometimes lost, and sometimes only its answer.
 */
export async function cuttingProxy(serverPort: number): Promise<{ port: number; stepsLeft: number }> {
  const state = { port: 0, stepsLeft: Infinity };
  let cuts = 0;
  const proxy = await TcpProxy.to(serverPort, ({ requests, answers }) => {
    let unsent = Buffer.alloc(0);
    // The first message has no type.
    let typeBytes = 0;
    const cutAt = (message: Buffer): void => {
      for (const flow of [requests, answers]) flow.onChunk = () => {};
      if (cuts++ % 2 === 0) requests.send(message);
      // The client's connection ends only when the server has finished the statement and closed.
      requests.end();
    };
    requests.onChunk = (chunk) => {
      unsent = Buffer.concat([unsent, chunk]);
      while (unsent.length >= typeBytes + 4) {
        const length = typeBytes + unsent.readInt32BE(typeBytes);
        if (unsent.length < length) return;
        const message = unsent.subarray(0, length);
        if (typeBytes === 1 && ends.has(message.readUInt8()) && state.stepsLeft-- === 0) return cutAt(message);
        requests.send(message);
        unsent = unsent.subarray(length);
        typeBytes = 1;
      }
    };
  });
  onTestFinished(() => proxy.close());
  state.port = proxy.port;
  return state;
}
