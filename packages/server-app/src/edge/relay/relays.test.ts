import { limits } from '@lic/overload';
import { beforeEach, describe, expect, it } from 'vitest';
import { makeRelays, type TestRelays, testClient } from './relay.test.fixture.ts';
import { partBytesMax } from './relay-frames.ts';
import type { Relays } from './relays.ts';

type Asked = Parameters<Relays['pass']>[1];

const session = 'A'.repeat(22);
const heartbeat: Asked = { t: 'heartbeat', session, epoch: 1, number: 1 };
/** A request of about so many bytes. */
const present = (id: number, bytes = 10): Asked => ({ t: 'present', id, token: 'x'.repeat(bytes) });
/** Wakes the senders that wait for the link. */
const settle = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

let test: TestRelays;

beforeEach(() => {
  test = makeRelays();
});

describe('a relay', () => {
  it('carries messages both ways, whole and in order, however long they are', () => {
    const client = testClient(1);
    expect(test.standby.pass(client, present(1, 3 * partBytesMax))).toBe(true);
    test.standby.pass(client, heartbeat);
    const [served] = test.served;
    expect(served).toMatchObject({ received: ['present', 'heartbeat'], relayedBy: { peer: 'standby', protocol: 2 } });
    expect(served?.connection.remote).toEqual({ address: client.remote });
    const long = 'ä'.repeat(partBytesMax);
    served?.connection.send(long);
    served?.connection.send('short');
    expect(client.received).toEqual([long, 'short']);
    for (const { length } of [...test.up.sent, ...test.down.sent]) expect(length).toBeLessThanOrEqual(partBytesMax + 5);
  });

  it("offers the leader's holder fields, although the standby's own ledger is behind", () => {
    expect(test.standby.hasHolderFields).toBe(true);
    test.up.end();
    expect(test.standby.hasHolderFields).toBe(false);
  });

  it('is only for clients that ask for it', () => {
    expect(test.standby.pass(testClient(1, false), heartbeat)).toBe(false);
    expect(test.served).toEqual([]);
  });

  it('is not offered by a standby whose leader has an older protocol than the client', () => {
    expect(test.standby.pass({ ...testClient(1), protocol: 99 }, heartbeat)).toBe(false);
  });

  it("passes a booking's key to the leader", () => {
    const booking = 'K'.repeat(22);
    const request = { id: 1, session, seq: 2, awaited: 2, attempt: 1, epoch: 1 };
    test.standby.pass(testClient(1), { t: 'checkout', ...request, feature: 'cad', count: 1, booking });
    expect(new TextDecoder().decode(test.up.sent.at(-1))).toContain(booking);
  });

  it('does not pass on that a process is exiting, which an older leader would count as a bad message', () => {
    test.standby.pass(testClient(1), { t: 'heartbeat', session, epoch: 1, number: 1, exiting: true });
    const sent = new TextDecoder().decode(test.up.sent.at(-1));
    expect([sent.includes('heartbeat'), sent.includes('exiting')]).toEqual([true, false]);
  });

  it.each([true, false])('passes on a label only if the leader takes it: %s', (hasHolderFields) => {
    const { standby, up } = makeRelays({ hasHolderFields });
    const request = { id: 1, session, seq: 2, awaited: 2, attempt: 1, epoch: 1, feature: 'cad', count: 1 };
    for (const kind of [{ t: 'checkout' }, { t: 'consume', consumption: session }] as const) {
      standby.pass(testClient(1), { ...kind, ...request, label: 'job' });
      const sent = new TextDecoder().decode(up.sent.at(-1));
      expect([sent.includes(kind.t), sent.includes('label')]).toEqual([true, hasHolderFields]);
    }
  });

  it('ends when the client disconnects, which never counts as an orderly end', () => {
    const client = testClient(1);
    test.standby.pass(client, heartbeat);
    test.standby.closed(client);
    expect(test.served[0]?.ends).toMatchObject([{ kind: 'reset' }]);
    expect(test.served[0]?.connection.send('late')).toBe(false);
    expect(test.ended).toEqual([]);
  });

  it('ends at both sides with the link between the servers', () => {
    const client = testClient(1);
    test.standby.pass(client, heartbeat);
    test.up.end();
    test.down.end();
    expect(test.served[0]?.ends).toMatchObject([{ kind: 'reset' }]);
    expect(test.ended).toEqual([client]);
    expect(test.standby.isOpen).toBe(false);
  });

  it('closed by the leader is reported to the client after all earlier messages', async () => {
    const client = testClient(1);
    test.standby.pass(client, heartbeat);
    test.down.isFull = true;
    const { connection, ends } = test.served[0] as (typeof test.served)[0];
    for (const text of ['one', 'two']) connection.send(text);
    connection.close();
    expect(test.ended).toEqual([]);
    test.down.drain();
    await settle();
    expect(client.received).toEqual(['one', 'two']);
    expect(test.ended).toEqual([client]);
    expect(ends).toMatchObject([{ kind: 'local' }]);
  });
});

describe('a congested link', () => {
  it('gets no frames until it drains, and then serves its clients round-robin', async () => {
    const [flood, other] = [testClient(1), testClient(2)];
    for (const client of [flood, other]) test.standby.pass(client, heartbeat);
    test.up.isFull = true;
    for (let id = 1; id <= 20; id++) test.standby.pass(flood, present(id));
    const before = test.up.sent.length;
    test.standby.pass(other, heartbeat);
    expect(test.up.sent).toHaveLength(before);
    // Room for one more each time.
    for (let round = 0; round < 2; round++) {
      test.up.drain();
      test.up.isFull = true;
      await settle();
    }
    expect(test.up.sent).toHaveLength(before + 2);
    expect(test.served.map(({ received }) => received.length)).toEqual([3, 2]);
  });

  it('makes requests beyond the limit BUSY, of that client alone', () => {
    const [flood, other] = [testClient(1), testClient(2)];
    test.up.isFull = true;
    test.standby.pass(other, heartbeat);
    const bytes = limits.relays.requestsBytesMax / 2;
    for (let id = 1; id <= 4; id++) test.standby.pass(flood, present(id, bytes));
    test.standby.pass(flood, heartbeat);
    test.standby.pass(other, present(5));
    expect(flood.received.map((text) => JSON.parse(text))).toMatchObject([
      { id: 3 },
      { t: 'error', id: 4, code: 'BUSY' },
    ]);
    expect(other.received).toEqual([]);
  });

  it('ends the relay of a client for which too many answers wait', { tags: 'slow' }, async () => {
    const clients = [testClient(1), testClient(2)];
    for (const client of clients) test.standby.pass(client, heartbeat);
    test.down.isFull = true;
    const [served, other] = test.served;
    const answer = 'x'.repeat(limits.relays.answersBytesMax / 4);
    expect(served?.connection.send(answer)).toBe(false);
    for (let round = 0; round < 4; round++) served?.connection.send(answer);
    await settle();
    expect(served?.ends).toMatchObject([{ kind: 'overrun' }]);
    expect(other?.ends).toEqual([]);
    test.down.drain();
    await settle();
    expect(test.ended).toEqual([clients[0]]);
  });
});

it('a client beyond the relay limit is told that the server is busy', { tags: 'slow' }, () => {
  for (let id = 1; id <= limits.relays.clientsMax; id++) test.standby.pass(testClient(id), heartbeat);
  const last = testClient(0);
  test.standby.pass(last, present(1));
  expect(last.received.map((text) => JSON.parse(text))).toMatchObject([{ code: 'BUSY' }]);
  expect(test.served).toHaveLength(limits.relays.clientsMax);
});
