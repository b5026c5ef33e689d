import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { connect } from 'node:tls';
import { createClient } from '@lic/client/node';
import { type Certificate, makeCertificate } from '@lic/common/src/keys/certificate.ts';
import { accessProofOf } from '@lic/core/internal';
import { HostingCluster, loopbackLookup, whyNoHostingCluster } from '@lic/support/hosting-cluster';
import { askHttp, type HttpRequest, listenTo } from '@lic/support/http-client';
import { runLic } from '@lic/support/run-lic';
import { tls } from '@lic/transport-tcp';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';

const unknownLabel = 'z'.repeat(20);

describe.skipIf(whyNoHostingCluster)('the consoles on the port of the seats, behind HAProxy', () => {
  let cluster: HostingCluster;
  let first: Certificate;
  let second: Certificate;
  let ann: Awaited<ReturnType<HostingCluster['vendor']['sellWithAdmin']>>;
  let bob: typeof ann;

  const hostOf = (label: string): string => `${label}.seats1.test`;
  const urlOf = (label: string, path: string): string =>
    `https://${hostOf(label)}:${cluster.balancers[0]!.port}${path}`;
  const trust = (): HttpRequest => ({ ca: Buffer.from(first.cert + second.cert), lookup: loopbackLookup, family: 4 });
  const ask = (label: string, path: string, request: HttpRequest = {}) =>
    askHttp(urlOf(label, path), { ...trust(), ...request });
  const hosting = () => cluster.processes[0]!;

  async function writePair({ cert, key }: Certificate): Promise<void> {
    await writeFile(cluster.vendor.directory.at('seats.crt'), cert);
    await writeFile(cluster.vendor.directory.at('seats.key'), key);
  }

  async function productOf(key: string) {
    const { access } = await cluster.vendor.redeem(key);
    const transports = [tls({ lookup: loopbackLookup })];
    return createClient({
      vendorKey: cluster.vendor.vendorKey,
      transports,
      servers: cluster.addressesOf(access),
      access,
    });
  }

  /** The certificate that a new connection is shown. It offers a protocol that is not HTTP. */
  async function shownCertificate(): Promise<string | undefined> {
    const { port } = cluster.balancers[0]!;
    const socket = connect({ host: '127.0.0.1', port, rejectUnauthorized: false, ALPNProtocols: ['other'] });
    await once(socket, 'secureConnect');
    const { fingerprint256 } = socket.getPeerCertificate();
    socket.destroy();
    return fingerprint256;
  }

  beforeAll(async () => {
    first = await makeCertificate(['*.seats1.test'], Date.now());
    second = await makeCertificate(['*.seats1.test'], Date.now());
    cluster = await HostingCluster.prepare({ features: [{ name: 'compare', version: '1' }], processes: 1 });
    const { directory } = cluster.vendor;
    await writePair(first);
    const certificate = ['--tls-cert', directory.at('seats.crt'), '--tls-key', directory.at('seats.key')];
    await hosting().start(...certificate, '--origin', 'https://portal.test');
    await cluster.balancers[0]!.start();
    ann = await cluster.vendor.sellWithAdmin('ann');
    bob = await cluster.vendor.sellWithAdmin('bob');
    await cluster.untilUp();
  }, 60_000);

  afterAll(() => cluster?.[Symbol.asyncDispose]());

  it('answers a known and an unknown label alike, and wakes no server without a valid secret', async () => {
    const requests: [string, HttpRequest, number][] = [
      ['/', {}, 200],
      ['/api/v1/me', {}, 200],
      ['/api/v1/status', {}, 401],
      ['/api/v1/grants', {}, 401],
      ['/api/v1/events', {}, 200],
      ['/api/v1/me', { token: 'wrong' }, 401],
      ['/api/v1/me', { token: bob.adminSecret }, 401],
      ['/api/v1/checkout', { body: { feature: 'compare' } }, 404],
      ['/health', {}, 404],
      ['/ready', {}, 404],
      ['/metrics', {}, 404],
      ['/', { headers: { connection: 'upgrade', upgrade: 'websocket' } }, 404],
    ];
    for (const [path, request, status] of requests) {
      const known = await ask(ann.label, path, request);
      const unknown = await ask(unknownLabel, path, request);
      expect(known.status, path).toBe(status);
      expect({ ...unknown, headers: { ...unknown.headers, date: known.headers.date } }, path).toEqual(known);
    }
    expect((await ask(ann.label, '/api/v1/me')).body).toMatchObject({ role: null, hosted: {}, maySendToken: true });
    expect((await ask(ann.label, '/api/v1/events')).headers.connection).toBe('close');
    expect(await hosting().metric('lic_hosting_wake_ups_total')).toBe(0);
  });

  it("refuses another customer's Host and page, and a name without a label", async () => {
    const asBob = { token: bob.adminSecret };
    expect(await ask(bob.label, '/api/v1/me', { ...asBob, servername: hostOf(ann.label) })).toMatchObject({
      status: 421,
    });
    const headers = { origin: urlOf(ann.label, '') };
    expect((await ask(bob.label, '/api/v1/me', { ...asBob, headers })).body).toMatchObject({
      code: 'ORIGIN_REFUSED',
      message: expect.stringContaining(`--origin "${headers.origin}"`),
    });
    const portal = { origin: 'https://portal.test' };
    expect(await ask(bob.label, '/api/v1/me', { ...asBob, headers: portal })).toMatchObject({
      status: 200,
      headers: { 'access-control-allow-origin': portal.origin },
    });
    expect((await ask('www', '/')).status).toBe(404);
  });

  it('streams to each administrator only its own seats, and withholds the verbs of the vendor', async () => {
    using annEvents = await listenTo(urlOf(ann.label, '/api/v1/events'), { ...trust(), token: ann.adminSecret });
    await annEvents.until('"inUse":0');
    await using product = await productOf(ann.key);
    await product.checkout('compare');
    await annEvents.until('"inUse":1');
    using bobEvents = await listenTo(urlOf(bob.label, '/api/v1/events'), { ...trust(), token: bob.adminSecret });
    expect((await bobEvents.until('"pools"')).pools).toMatchObject([{ inUse: 0 }]);

    const own = { token: ann.adminSecret, headers: { origin: urlOf(ann.label, '') } };
    expect((await ask(ann.label, '/api/v1/grants', own)).body.rows).toHaveLength(1);
    expect((await ask(ann.label, '/api/v1/admin/backup', { ...own, body: {} })).body).toMatchObject({
      code: 'ADMIN_FAILED',
      details: { reason: 'NOT_FOR_HOSTED_SEATS' },
    });
  });

  it('takes a new certificate at SIGHUP, keeps the old one for a bad pair, and keeps open connections', async () => {
    await using before = await productOf(bob.key);
    const grant = await before.checkout('compare');
    await writePair({ cert: second.cert, key: first.key });
    hosting().child.signal('SIGHUP');
    await hosting().child.line('the old certificate stays in use');
    expect(await shownCertificate()).toBe(new X509Certificate(first.cert).fingerprint256);

    const served = await hosting().metric('lic_hosting_connections_total{outcome="served"}');
    await writePair(second);
    hosting().child.signal('SIGHUP');
    await hosting().child.line('the certificate was reloaded');
    expect(await shownCertificate()).toBe(new X509Certificate(second.cert).fingerprint256);
    await grant.checkin();
    await using after = await productOf(bob.key);
    await after.checkout('compare');
    expect(await hosting().metric('lic_hosting_connections_total{outcome="served"}')).toBe(served + 1);
  });

  it('checks a proof against the certificate that its connection was shown before a SIGHUP', async () => {
    const { access } = await cluster.vendor.redeem(ann.key);
    const { port } = cluster.balancers[0]!;
    const socket = connect({ host: '127.0.0.1', port, rejectUnauthorized: false });
    await once(socket, 'secureConnect');
    const certificateSha256 = socket.getPeerCertificate().fingerprint256.replaceAll(':', '').toLowerCase();
    await writePair(first);
    hosting().child.signal('SIGHUP');
    await expect.poll(shownCertificate, { timeout: 4_000 }).toBe(new X509Certificate(first.cert).fingerprint256);

    const nonce = 'n'.repeat(43);
    const proof = accessProofOf(access, { nonce, certificateSha256 });
    const hello = { t: 'hello', protocol: { min: 1, max: 9 }, nonce, agent: 'test', access: { id: access.id, proof } };
    const payload = Buffer.from(JSON.stringify(hello));
    socket.write(Buffer.concat([Buffer.of(0, 0, payload.length >> 8, payload.length & 255, 1), payload]));
    const [answer] = await once(socket, 'data');
    socket.destroy();
    expect(String(answer)).toContain('"t":"welcome"');
  });

  it('does not start with an empty certificate', async () => {
    const { directory, officeUrl } = cluster.vendor;
    await writePair({ cert: '', key: first.key });
    const sources = ['--office-url', officeUrl, '--secret', directory.at('hosting.secret'), '--data', cluster.data];
    const pair = ['--tls-cert', directory.at('seats.crt'), '--tls-key', directory.at('seats.key')];
    const { code, stderr } = await runLic(['hosting', 'serve', ...sources, ...pair, '--listen', '127.0.0.1:0']);
    expect(code).not.toBe(0);
    expect(stderr).toContain('seats.crt');
  });

  it('ends event streams when the process stops', async () => {
    using events = await listenTo(urlOf(ann.label, '/api/v1/events'), { ...trust(), token: ann.adminSecret });
    await events.until('"pools"');
    const ended = expect(events.until('no such event')).rejects.toThrow();
    expect(await hosting().child.stop('SIGTERM')).toBe(0);
    await ended;
  });
});
