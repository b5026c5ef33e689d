// What is particular to the JavaScript client. The conformance suite has the attempts that all clients resist.
import { type BorrowStore, type Client, createClient, openBorrow, openLicense, type Revoked } from '@lic/client';
import { makeCertificate } from '@lic/common/src/keys/certificate.ts';
import { type LicenseFeature, signLicense } from '@lic/core';
import { type Connection, type Frame, silentLogger, type Transport } from '@lic/interfaces';
import type { WireGrant } from '@lic/protocol/internal';
import { runtime } from '@lic/runtime';
import { dayMs } from '@lic/runtime/internal/durations';
import { FakeServer, type FakeServerOptions, vendor } from '@lic/support/fake-server';
import { createMemoryNetwork, createVirtualWorld } from '@lic/testkit';
import { tcp, tls } from '@lic/transport-tcp';
import { ws, wss } from '@lic/transport-ws';
import { describe, expect, it, onTestFinished } from 'vitest';

const context = { runtime, logger: silentLogger };
const identity = { user: 'ann', host: 'desk' };
const vendorKey = vendor.publicKey;
const certificate = await makeCertificate(['127.0.0.1'], runtime.now());
const borrow = { longestSeconds: 7 * 86_400, countMax: 1 };
const compare = { name: 'compare', version: '12.0', count: 1, borrow };
const evaluation = [{ ...compare, expiresAt: '2020-12-31' }];
const features = [compare, { name: 'merge', version: '12.0', count: 5 }];

async function listen(transport: Transport, address: string, options: FakeServerOptions) {
  const server = await FakeServer.create(options);
  const listener = await transport.listen(address, { onConnection: (connection) => server.serve(connection) });
  const stop = async (): Promise<void> => {
    server.cut();
    await listener.close();
  };
  return Object.assign(server, { address: listener.address, stop });
}

async function fake(options: FakeServerOptions, make = tls, scheme = 'tls') {
  const transport = make({ tls: { listen: certificate } })(context);
  const server = await listen(transport, `${scheme}://127.0.0.1:0`, options);
  onTestFinished(() => server.stop());
  return server;
}

function clientOf(servers: readonly { address: string }[], revoked?: Revoked): Client {
  const addresses = servers.map(({ address }) => address);
  const client = createClient({ servers: addresses, transports: [tcp(), ws()], vendorKey, revoked, identity });
  onTestFinished(() => client.close());
  return client;
}

function storeWith(text?: string): BorrowStore {
  let kept = text;
  return {
    load: async () => kept,
    async save(saved) {
      kept = saved;
    },
    async remove() {
      kept = undefined;
    },
  };
}

async function borrowFile(server: FakeServer, fields: object): Promise<BorrowStore> {
  const sinceMs = runtime.now();
  const token = await server.token({ sinceMs, untilMs: sinceMs + dayMs, ...fields });
  return storeWith(JSON.stringify({ token, markMs: sinceMs }));
}

const notCovered = (reason: string) => ({ code: 'NOT_COVERED', retryable: false, details: { reason } });

describe('the key of an evaluation license that expired in 2020', () => {
  it('cannot grant 500 seats of an unlicensed feature, and the client returns the seats', {
    tags: 'slow',
  }, async () => {
    const server = await fake({ features: evaluation });
    const client = clientOf([server]);
    await expect(client.checkout('enterprise', { count: 500 })).rejects.toMatchObject(notCovered('FEATURE'));
    await client.close();
    expect(server.heard).toContainEqual(expect.objectContaining({ t: 'checkin', grant: 'g1' }));
  });

  it('cannot grant a seat of its own feature, and the error names both dates', async () => {
    const checkout = clientOf([await fake({ features: evaluation })]).checkout('compare');
    await expect(checkout).rejects.toMatchObject(notCovered('EXPIRED'));
    await expect(checkout).rejects.toThrow(/expired on 2020-12-31 UTC, and this machine's date is 20\d\d-\d\d-\d\d/);
  });

  it('cannot sign a borrow that is valid until 2099', async () => {
    const server = await fake({ features: evaluation });
    const untilMs = Date.parse('2099-01-01');
    for (const sinceMs of [Date.parse('2020-12-30'), runtime.now(), untilMs - dayMs]) {
      const store = await borrowFile(server, { sinceMs, untilMs });
      await expect(openBorrow({ store, vendorKey, host: 'desk' })).rejects.toMatchObject({ code: 'NOT_COVERED' });
      const offline = clientOf([server]);
      await server.stop();
      const checkout = offline.checkout('compare', { orBorrowed: store, failFast: true });
      await expect(checkout).rejects.toMatchObject({ code: 'NO_SERVER' });
    }
  });
});

describe.each([
  ['in its answer', undefined],
  ['from the queue', 'queue'],
  ['in the answer to a resume', 'resume'],
] as const)('a grant %s', (_, via) => {
  it('has the values of the license, whatever the server says', async () => {
    const tokens = [{ name: 'compare', version: '12.0', tokens: 4 }];
    const credits = { name: 'credits', version: '1', count: 4, tokens, vendorData: 'basic', expiresAt: '2098-12-31' };
    const takes = { feature: 'credits', version: '1', count: 1 };
    const lie = { vendorData: 'gold', expiresAtMs: Date.parse('2200-01-01'), takes, share: 'g1' };
    const client = clientOf([await fake({ features: [credits], lie, via })]);
    expect(await client.checkout('compare', { wait: 60_000 })).toMatchObject({
      holds: true,
      licensee: 'Contoso',
      licenseId: 'EVAL-1',
      vendorData: 'basic',
      expiresAt: new Date('2099-01-01'),
      takes: { ...takes, count: 4 },
      share: undefined,
    });
    await expect(client.checkout('compare', { wait: 60_000 })).rejects.toMatchObject(notCovered('COUNT'));
  });
});

describe('a fake server with a license that has not expired', () => {
  it('gives one client no more than the count, however often it asks', async () => {
    const client = clientOf([await fake({ features })]);
    const results = await Promise.allSettled(Array.from({ length: 8 }, () => client.checkout('merge')));
    const grants = results.flatMap((result) => (result.status === 'fulfilled' ? [result.value] : []));
    expect(grants).toHaveLength(5);
    await grants[0]?.checkin();
    expect(await client.checkout('merge')).toMatchObject({ holds: true });
  });

  it('grants nothing under a license that it names and does not show', { tags: 'slow' }, async () => {
    const server = await fake({ features, adds: { licenseHash: 'f'.repeat(64) } });
    const options = { servers: [server.address], transports: [tls()], vendorKey, identity };
    await using client = createClient(options);
    const dropped = new Promise((resolve) => client.on('disconnected', resolve));
    const abort = new AbortController();
    const checkout = client.checkout('compare', { signal: abort.signal });
    expect(await Promise.race([checkout, dropped])).toMatchObject({ why: expect.stringContaining('did not send') });
    abort.abort();
    await expect(checkout).rejects.toMatchObject({ name: 'AbortError' });
  });

  it('keeps the seats of another server alive only as far as its own license covers them', async () => {
    const grants: WireGrant[] = [];
    const company = await fake({ features: [{ ...compare, count: 50 }, ...features.slice(1)], grants });
    const own = await fake({ features: [compare], grants, id: 'EVAL-2' });
    const client = clientOf([company, own]);
    const held = [await client.checkout('compare'), await client.checkout('compare'), await client.checkout('merge')];
    const resumed = new Promise((resolve) => held[0]?.on('resumed', resolve));
    await company.stop();
    await resumed;
    expect(held.map(({ holds, ended }) => ended?.code ?? holds)).toEqual([true, 'removed', 'removed']);
  });
});

describe('a product that lists what is revoked', () => {
  it.each(['licenses', 'serverKeys'])('refuses the servers and borrows of its %s', async (list) => {
    const server = await fake({ features });
    const revoked = { [list]: [list === 'licenses' ? 'EVAL-1' : server.key] };
    const refusal = { code: 'SERVER_NOT_TRUSTED', message: expect.stringContaining('the vendor has revoked') };
    await expect(clientOf([server], revoked).checkout('compare')).rejects.toMatchObject(refusal);
    const opened = openBorrow({ store: await borrowFile(server, {}), vendorKey, revoked, host: 'desk' });
    await expect(opened).rejects.toMatchObject({ code: 'LICENSE_REVOKED' });
    const other = await fake({ features, id: 'ACME-2' });
    expect(await clientOf([other], revoked).checkout('compare')).toMatchObject({ holds: true });
  });

  it('refuses a revoked trial', async () => {
    const terms = { vendor: 'acme', licensee: 'Contoso', servers: [], features: features.slice(1) };
    const issued = { privateKeyPem: vendor.privateKeyPem, id: 'TRIAL-1', issuedAt: '2020-01-01T00:00:00Z' };
    const options = { text: await signLicense({ terms, ...issued }), vendorKey, store: storeWith() };
    const refused = openLicense({ ...options, revoked: { licenses: ['TRIAL-1'] } });
    await expect(refused).rejects.toMatchObject({ code: 'LICENSE_REVOKED' });
    await using trial = await openLicense(options);
    expect(await trial.checkout('merge')).toMatchObject({ licensee: 'Contoso', licenseId: 'TRIAL-1' });
  });

  it.each(
    [['EVAL-1'], { license: ['EVAL-1'] }, { licenses: 'EVAL-1' }, { serverKeys: ['ed25519:9jjZsEmT'] }].map((one) => [
      one,
    ]),
  )('gets an error for a list that would revoke nothing: %j', (revoked) => {
    expect(() => clientOf([{ address: 'tls://127.0.0.1:1' }], revoked as Revoked)).toThrow(
      expect.objectContaining({ code: 'INVALID_ARGUMENT' }),
    );
  });
});

it.each([
  ['tcp', tcp, 'tls', tls],
  ['ws', ws, 'wss', wss],
])(
  'a relay without a key cannot forward over %s what a server has sent over TLS',
  async (plain, both, secure, only) => {
    const server = await fake({ features }, only, secure);
    const forward = async (front: Connection, frame: Frame): Promise<void> => {
      const back = await only()(context).dial(server.address, { takesAnyCertificate: true });
      back.onFrame((answer) => void front.send(answer));
      back.send(frame);
    };
    const relay = await both()(context).listen(`${plain}://127.0.0.1:0`, {
      onConnection: (front) => front.onFrame((frame) => void forward(front, frame)),
    });
    onTestFinished(() => relay.close());
    await expect(clientOf([relay]).checkout('compare')).rejects.toMatchObject({
      code: 'SERVER_NOT_TRUSTED',
      message: expect.stringContaining('has no TLS, but the server sent its welcome over TLS'),
    });
  },
);

describe('on virtual time', () => {
  async function hold(feature: (nowMs: number) => LicenseFeature, options: Partial<FakeServerOptions>) {
    const world = createVirtualWorld({ seed: 1 });
    const network = createMemoryNetwork({ world });
    const desk = world.runtime('desk');
    const transport = network.transport('fake')({ runtime: world.runtime('fake'), logger: silentLogger });
    const server = await listen(transport, 'mem://fake:1', { features: [feature(desk.now())], ...options });
    const transports = [network.transport('desk')];
    const client = createClient({ servers: [server.address], transports, vendorKey, identity, runtime: desk });
    let isHeld = false;
    const checkout = client.checkout('compare').finally(() => {
      isHeld = true;
    });
    await world.run({ forMs: 10_000, until: () => isHeld });
    return { world, server, grant: await checkout };
  }

  const endsInTenMinutes = (nowMs: number) => ({
    ...compare,
    expiresAt: new Date(nowMs - 2 * dayMs + 600_000).toISOString(),
  });

  it.each([
    ['heartbeats', {}],
    ['a lease of ten years', { lie: { leaseMs: 3650 * dayMs } }],
    ['an extension of ten years', { adds: { leaseExtensionMs: 3650 * dayMs } }],
  ])('a grant ends two days after the expiry of its license, despite %s', async (_, options) => {
    const { world, grant } = await hold(endsInTenMinutes, options);
    await world.run({ forMs: 599_000 });
    expect(grant.holds).toBe(true);
    await world.run({ forMs: 2_000 });
    expect(grant.ended).toMatchObject({ code: 'expired', note: expect.stringContaining("this machine's date is") });
  });

  it('a grant is not held beyond that while no server answers', async () => {
    const { world, server, grant } = await hold(endsInTenMinutes, { lie: { leaseMs: 3650 * dayMs } });
    void server.stop();
    await world.run({ forMs: 601_000 });
    expect(grant).toMatchObject({ holds: false, state: 'lost' });
  });

  it('no extension is longer than the ten minutes that real servers give', async () => {
    const { world, server, grant } = await hold(() => compare, { adds: { leaseExtensionMs: dayMs } });
    void server.stop();
    await world.run({ forMs: 650_000 });
    expect(grant.holds).toBe(true);
    await world.run({ forMs: 11_000 });
    expect(grant.holds).toBe(false);
  });
});
