import { type Connection, silentLogger } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { tcp } from '@lic/transport-tcp';

/** A message as far as a relay reads it. */
interface Message {
  readonly t: string;
  readonly id?: number;
}

/** What a {@link tamperingRelay} does instead of passing a message on. `client` is the connection of the one who asks. */
export type Tampering = Partial<
  Record<
    'welcome' | 'admin' | 'status' | 'adminAnswer' | 'statusAnswer',
    (client: Connection, message: Message) => void
  >
>;

/** A relay on loopback in front of a `tcp` server. It passes on all messages but those of the types in `tampering`. */
export async function tamperingRelay(
  server: string,
  tampering: Tampering,
): Promise<{ readonly address: string } & AsyncDisposable> {
  const transport = tcp()({ runtime, logger: silentLogger });
  const handlers = new Map(Object.entries(tampering));
  const relay = async (client: Connection): Promise<void> => {
    const dialled = transport.dial(server);
    const pass = (to: Promise<Connection>) => (frame: Uint8Array | string) => {
      const message = JSON.parse(String(frame)) as Message;
      const handler = handlers.get(message.t);
      if (handler === undefined) void to.then((connection) => connection.send(frame));
      else handler(client, message);
    };
    client.onFrame(pass(dialled));
    client.onClose(() => void dialled.then((connection) => connection.close()));
    (await dialled).onFrame(pass(Promise.resolve(client)));
  };
  const listener = await transport.listen('tcp://127.0.0.1:0', { onConnection: (client) => void relay(client) });
  return { address: listener.address, [Symbol.asyncDispose]: () => listener.close() };
}
