import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { silentLogger } from '@lic/interfaces';
import { afterEach, expect, it } from 'vitest';
import { countConnections } from './count-connections.ts';

const server = createServer();
const clients: Socket[] = [];

afterEach(() => {
  for (const client of clients) client.destroy();
  server.close();
});

it('reserves some connections for addresses other than the busiest, and counts none that has closed', async () => {
  const taken: Socket[] = [];
  countConnections(
    server,
    { connectionsMax: 5, logger: silentLogger, address: () => 'here' },
    (socket) => void taken.push(socket),
  );
  await new Promise<void>((resolve) => server.listen(0, '0.0.0.0', resolve));
  const dial = async (localAddress: string): Promise<Socket> => {
    const accepted = once(server, 'connection');
    const client = connect({ port: (server.address() as AddressInfo).port, host: '127.0.0.1', localAddress });
    clients.push(client.on('error', () => {}));
    await accepted;
    return client;
  };
  const busy: Socket[] = [];
  for (let at = 0; at < 5; at++) busy.push(await dial('127.0.0.1'));
  expect(taken).toHaveLength(4);
  await dial('127.0.0.2');
  expect(taken).toHaveLength(5);
  await dial('127.0.0.3');
  expect(taken).toHaveLength(5);
  await once(taken[0]!.destroy(), 'close');
  await dial('127.0.0.1');
  expect(taken).toHaveLength(6);
});
