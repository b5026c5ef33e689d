import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import { expect, it, onTestFinished } from 'vitest';
import { connectLocally, type TcpLink, TcpProxy } from './tcp-proxy.ts';
import { Valve } from './valve.ts';
import { until } from './waiting.ts';

/** A proxy in front of a server. `open` makes a connection through it, and returns both ends. */
async function proxied() {
  const listener = createServer();
  await once(listener.listen(0, '127.0.0.1'), 'listening');
  const links: TcpLink[] = [];
  const proxy = await TcpProxy.to((listener.address() as AddressInfo).port, (link) => links.push(link));
  onTestFinished(() => {
    proxy.close();
    listener.close();
  });
  const open = async () => {
    const client = connectLocally(proxy.port);
    const [server] = (await once(listener, 'connection')) as [Socket];
    onTestFinished(() => {
      client.destroy();
      server.destroy();
    });
    return { client, server, ...links.at(-1)! };
  };
  return { proxy, listener, open };
}

/** Sends a word, and waits for its arrival. */
async function expectPassage(from: Socket, to: Socket, word: string): Promise<void> {
  from.write(word);
  expect(String(await once(to, 'data'))).toBe(word);
}

it('forwards both directions and the close, and then forgets the link', async () => {
  const { proxy, open } = await proxied();
  const { client, server } = await open();
  await expectPassage(client, server, 'request');
  expect(proxy.links.size).toBe(1);
  server.end('answer');
  expect(await text(client)).toBe('answer');
  await until('the link is forgotten', () => proxy.links.size === 0);
});

it('closes a connection that the server refuses', async () => {
  const { proxy, listener } = await proxied();
  listener.close();
  expect(await text(connectLocally(proxy.port))).toBe('');
});

it('loses the chunks that are not sent on, but not the close', async () => {
  const { client, server, answers } = await (await proxied()).open();
  answers.onChunk = () => {};
  await expectPassage(client, server, 'request');
  server.end('lost');
  expect(await text(client)).toBe('');
});

it('ends a flow after a chosen byte, and sends nothing after that', async () => {
  const { client, server, answers } = await (await proxied()).open();
  answers.onChunk = (chunk) => {
    answers.send(chunk.subarray(0, 3));
    answers.end();
    answers.send(chunk.subarray(3));
  };
  server.write('answer');
  expect(await text(client)).toBe('ans');
});

it('delivers held bytes and their close after the sender has gone, once no reason to hold them is left', async () => {
  const { client, server, requests } = await (await proxied()).open();
  const valve = new Valve();
  const delivered: string[] = [];
  const kinds = ['bytes', 'close'];
  requests.schedule = (deliver) => {
    const kind = kinds.shift()!;
    valve.pass(() => {
      delivered.push(kind);
      deliver();
    });
  };
  valve.close('paused');
  valve.close('delayed');
  client.end('late');
  await until('both are held', () => kinds.length === 0);
  valve.open('paused');
  expect(delivered).toEqual([]);
  valve.open('delayed');
  expect(delivered).toEqual(['bytes', 'close']);
  expect(await text(server)).toBe('late');
});

it('reads nothing in a paused direction, and loses nothing', async () => {
  const { client, server, requests } = await (await proxied()).open();
  requests.pause();
  client.write('request');
  // Each answer takes as long as the request would.
  for (const word of ['first', 'second']) await expectPassage(server, client, word);
  expect(server.bytesRead).toBe(0);
  requests.resume();
  expect(String(await once(server, 'data'))).toBe('request');
});

it.for(['uncork', 'destroy'] as const)('stops reading while the receiver is full, until its %s', async (relieve) => {
  using sink = await TcpProxy.listen((socket) => socket.resume());
  const receiver = connectLocally(sink.port);
  // A corked socket is full without the megabytes that the kernel would buffer.
  receiver.cork();
  let sender: Socket | undefined;
  using proxy = await TcpProxy.listen((socket, self) => {
    sender = socket;
    self.link(socket, receiver);
  });
  connectLocally(proxy.port)
    .on('error', () => {})
    .write(Buffer.alloc(receiver.writableHighWaterMark));
  await until('the proxy stops reading', () => sender?.isPaused());
  const resumed = once(sender!, 'resume');
  receiver[relieve]();
  await resumed;
});

it('cuts both sides without what is held, and refuses connections only when it is closed', async () => {
  const { proxy, open } = await proxied();
  const { client, server, requests } = await open();
  const held: (() => void)[] = [];
  requests.schedule = (deliver) => held.push(deliver);
  client.write('lost');
  await until('the request is held', () => held.length > 0);
  proxy.cut();
  for (const deliver of held) deliver();
  expect(await Promise.all([text(client), text(server)])).toEqual(['', '']);

  const next = await open();
  await expectPassage(next.client, next.server, 'request');
  proxy.close();
  expect(await text(next.client)).toBe('');
  await expect(once(connectLocally(proxy.port), 'connect')).rejects.toMatchObject({ code: 'ECONNREFUSED' });
});

it('cuts a connection that it has not linked to a server', async () => {
  using proxy = await TcpProxy.listen((client) => client.write('page'));
  const client = connectLocally(proxy.port);
  expect(String(await once(client, 'data'))).toBe('page');
  proxy.cut();
  await once(client, 'end');
});
