import type { CloseReason } from '@lic/interfaces';
import { generatedInput } from '@lic/testkit';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import type { ClientLink } from '../../edge/clients/client-link.ts';
import { SessionTable } from './session-table.ts';

const orderly = { kind: 'orderly' } as CloseReason;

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
  const table = new SessionTable({ userOf: () => undefined });
  const [a, b] = [link(1), link(2)];
  table.bind('s', a, 1);
  table.bind('s', b, 3);
  table.bind('s', a, 2);
  expect(table.isBoundTo('s', b, 3)).toBe(true);
  expect(table.isBoundTo('s', a, 2)).toBe(false);
  expect(table.linkClosed(a, orderly)).toEqual([]);
  expect(table.linkClosed(b, orderly)).toEqual(['s']);
  expect(table.get('s')).toMatchObject({ state: 'closed', epoch: 3 });
  expect(table.isBound('s')).toBe(false);
});

it('never binds to a connection that closed while the command was in flight', () => {
  const table = new SessionTable({ userOf: () => undefined });
  table.bind('s', link(1), 1);
  table.bind('s', link(2, false), 2);
  expect([table.isBound('s'), table.isSettled('s')]).toEqual([false, false]);
});

it('expects a client to reconnect, and no caller over HTTP', () => {
  const table = new SessionTable({ userOf: () => undefined });
  const [client, request] = [link(1), { ...link(2), remote: 'https://192.0.2.1' }];
  table.bind('client', client, 1);
  table.bind('caller', request, 1);
  table.linkClosed(client, orderly);
  table.linkClosed(request, orderly);
  expect([table.settled, table.isBound('caller')]).toEqual([1, false]);
  table.reclaiming('caller');
  expect(table.settled).toBe(0);
});

it('estimates the time to reconnect from the connections and their encryption', () => {
  const table = new SessionTable({ userOf: () => undefined });
  const links = Array.from({ length: 2_500 }, (_, id) => link(id));
  for (const [at, one] of links.slice(1).entries()) table.bind(`${at}`, one, 1);
  expect(table.returnMs).toBe(4_998);
  table.bind('last', links[0]!, 1);
  table.bind('a second session of the same connection', links[0]!, 1);
  expect(table.returnMs).toBe(5_000);
  const encrypted = link(2_500, true, true);
  table.bind('encrypted', encrypted, 1);
  expect(table.returnMs).toBeGreaterThan(5_002);
  table.linkClosed(encrypted, orderly);
  expect(table.returnMs).toBe(5_000);
});

it('counts an absent session like the bound ones, and like one with TLS before any is bound', () => {
  const table = new SessionTable({ userOf: () => undefined });
  expect(table.returnMsWith(100)).toBe(800);
  const agent = link(1);
  table.bind('first', agent, 1);
  table.bind('second', agent, 1);
  expect(table.returnMsWith(100)).toBe(2 + 100);
});

it('keeps a disconnected process through a reclaim, and forgets it with a resume or the end of its session', () => {
  const table = new SessionTable({ userOf: () => 'user' });
  const ended = { ...link(1, false), process: { machine: 'machine', id: 7 } };
  table.bind('s', ended, 1);
  const [first] = table.disconnectedProcessesOf('machine', 'user')!;
  table.reclaiming('s');
  expect(table.isStillDisconnected(first!)).toBe(true);
  table.forgetProcess('s');
  expect([table.get('s')?.state, table.hasDisconnectedProcesses]).toEqual(['cut', false]);
  table.bind('s', ended, 2);
  expect(table.isStillDisconnected(first!)).toBe(false);
  table.delete('s');
  expect([table.get('s'), table.hasDisconnectedProcesses]).toEqual([undefined, false]);
});

it('keeps its counts and indexes equal to its records, whatever happens to sessions and connections', () => {
  const sessions = ['a', 'b', 'c'];
  const step = fc.record({
    does: fc.constantFrom('bind', 'bind', 'close', 'reclaim', 'forget', 'delete'),
    session: fc.constantFrom(...sessions),
    at: fc.nat(2),
  });
  const property = fc.property(fc.array(step, { maxLength: 30, size: 'max' }), (steps) => {
    const table = new SessionTable({ userOf: () => 'user', returnMsOfClient: 1 });
    const links = [
      link(0),
      { ...link(1), remote: 'https://192.0.2.1' },
      { ...link(2), process: { machine: 'machine', id: 7 } },
    ];
    for (const [epoch, { does, session, at }] of steps.entries()) {
      const before = sessions.filter((one) => table.bindingOf(one)?.link === links[at]);
      if (does === 'bind') table.bind(session, links[at]!, epoch);
      else if (does === 'close') expect([...table.linkClosed(links[at]!, orderly)].sort()).toEqual(before);
      else if (does === 'reclaim') table.reclaiming(session);
      else if (does === 'forget') table.forgetProcess(session);
      else table.delete(session);
      const records = sessions.flatMap((one) => table.get(one) ?? []);
      const processes = records.flatMap((record) => (record.state === 'bound' ? [] : (record.process ?? [])));
      const indexed = [...(table.disconnectedProcessesOf('machine', 'user') ?? [])];
      const boundLinks = new Set(records.flatMap((record) => (record.state === 'bound' ? record.link : [])));
      const settled = sessions.filter((one) => table.isSettled(one));
      const isConsistent =
        table.settled === settled.length &&
        table.returnMs === boundLinks.size &&
        table.hasDisconnectedProcesses === processes.length > 0 &&
        indexed.length === processes.length &&
        indexed.every((one) => table.isStillDisconnected(one));
      if (!isConsistent) return false;
    }
    return true;
  });
  fc.assert(property, generatedInput(process.env, 200));
});
