import { expect, it } from 'vitest';
import type { ClientLink } from '../edge/clients/client-link.ts';
import { Bindings } from './bindings.ts';

const link = (id: number, isOpen = true, isEncrypted = false): ClientLink => ({
  id,
  remote: 'test',
  address: 'test',
  limitKey: 'test',
  protocol: 2,
  challenge: undefined,
  relayedBy: undefined,
  mayBeRelayed: false,
  isEncrypted,
  isOpen,
  end: undefined,
  beginSession() {},
  notify() {},
  send() {},
  sendText() {},
  sendRelayed() {},
  close() {},
});

it('binds a session only to the connection with the newest epoch', () => {
  const bindings = new Bindings();
  const [a, b] = [link(1), link(2)];
  bindings.bind('s', a, 1);
  bindings.bind('s', b, 3);
  bindings.bind('s', a, 2);
  expect(bindings.isBoundTo('s', b, 3)).toBe(true);
  expect(bindings.isBoundTo('s', a, 2)).toBe(false);
  expect(bindings.unbindLink(a)).toEqual([]);
  expect(bindings.unbindLink(b)).toEqual([{ session: 's', epoch: 3 }]);
  expect(bindings.has('s')).toBe(false);
});

it('never binds to a connection that closed while the command was in flight', () => {
  const bindings = new Bindings();
  bindings.bind('s', link(1), 1);
  bindings.bind('s', link(2, false), 2);
  expect(bindings.has('s')).toBe(false);
});

it('expects a client to reconnect, and no caller over HTTP', () => {
  const bindings = new Bindings();
  const [client, request] = [link(1), { ...link(2), remote: 'https://192.0.2.1' }];
  bindings.bind('client', client, 1);
  bindings.bind('caller', request, 1);
  bindings.unbindLink(client);
  bindings.unbindLink(request);
  expect([bindings.settled, bindings.has('caller')]).toEqual([1, false]);
  bindings.unbind('caller');
  expect(bindings.settled).toBe(0);
});

it('estimates the time to reconnect from the connections and their encryption', () => {
  const bindings = new Bindings();
  const links = Array.from({ length: 2_500 }, (_, id) => link(id));
  for (const [at, one] of links.slice(1).entries()) bindings.bind(`${at}`, one, 1);
  expect(bindings.returnMs).toBe(4_998);
  bindings.bind('last', links[0]!, 1);
  bindings.bind('a second session of the same connection', links[0]!, 1);
  expect(bindings.returnMs).toBe(5_000);
  const encrypted = link(2_500, true, true);
  bindings.bind('encrypted', encrypted, 1);
  expect(bindings.returnMs).toBeGreaterThan(5_002);
  bindings.unbindLink(encrypted);
  expect(bindings.returnMs).toBe(5_000);
});

it('counts an absent session like the bound ones, and like one with TLS before any is bound', () => {
  const bindings = new Bindings();
  expect(bindings.returnMsWith(100)).toBe(800);
  const agent = link(1);
  bindings.bind('first', agent, 1);
  bindings.bind('second', agent, 1);
  expect(bindings.returnMsWith(100)).toBe(2 + 100);
});
