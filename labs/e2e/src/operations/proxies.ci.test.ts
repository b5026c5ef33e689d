import { readFile, writeFile } from 'node:fs/promises';
import { fileURLToPath } from 'node:url';
import { createClient } from '@lic/client';
import { InProcessTriad } from '@lic/command/src/testing/in-process-triad.ts';
import { lic } from '@lic/command/src/testing/lic.ts';
import { silentLogger } from '@lic/interfaces';
import { limits } from '@lic/overload';
import { runtime } from '@lic/runtime';
import type { Tunnel } from '@lic/sockets/node';
import { freeBasePort } from '@lic/support/free-ports';
import { askHttp, type HttpRequest, listenTo } from '@lic/support/http-client';
import { slowProfile } from '@lic/support/patient-profile';
import { hasProxies, startProxy, withValues } from '@lic/support/proxy-programs';
import { outputOf } from '@lic/support/shell';
import { until } from '@lic/support/waiting';
import { httpProxy, tls } from '@lic/transport-tcp';
import { wss } from '@lic/transport-ws';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { freePorts, only, startManualHaproxy, writeCertificates } from './haproxy.ts';
import { block } from './page.ts';

const [allowed, excluded] = ['127.0.0.7', '127.0.0.66'];
const policy = `policy: 1\nfeatures:\n  compare:\n    exclude:\n      - { address: ${excluded} }\n`;
let triad: InProcessTriad;
let ca: Buffer;
let token: string;

async function checkOut(address: string, proxy: Tunnel | undefined, user = 'ann'): Promise<string> {
  const options = { servers: [address], transports: [tls({ proxy }), wss({ proxy })], vendorKey: triad.vendorKey };
  await using client = createClient({ ...options, identity: { user, host: 'desk' } });
  return (await client.checkout('compare')).feature;
}

/** nginx stands before a standby, so its clients are relayed. */
async function startNginx() {
  const standby = triad.port((await triad.inSync()).inControl === 1 ? 2 : 1);
  const ports = await freePorts();
  const config = withValues(block('nginx'), {
    '127.0.0.1:7411': `127.0.0.1:${standby}`,
    '127.0.0.1:7412': `127.0.0.1:${standby + 1}`,
    'listen 8411': `listen 127.0.0.1:${ports.products}`,
    'listen 443': `listen 127.0.0.1:${ports.browsers}`,
    '/etc/lic-proxy': triad.folder.path,
  });
  return { ...ports, ...(await startProxy('nginx', { directory: triad.folder, config, port: ports.browsers })) };
}

const startHaproxy = (changes: Readonly<Record<string, string>> = {}) =>
  startManualHaproxy(
    triad.folder,
    triad.ranks.map((rank) => triad.port(rank)),
    changes,
  );

describe.skipIf(!hasProxies)('proxies (needs nginx, libnginx-mod-stream, haproxy and tinyproxy-bin)', () => {
  beforeAll(async () => {
    // With `plain`, the port of wss also stands for the ws address that nginx connects to.
    const overrides = { trustedProxies: ['127.0.0.0/30'], plain: 'accept' as const, profile: slowProfile };
    triad = await InProcessTriad.start([{ name: 'compare', version: '1.0', count: 50 }], overrides, { tls: true });
    await writeFile(triad.folder.at('policy.yaml'), policy);
    expect(await triad.lic('policy', 'apply', triad.folder.at('policy.yaml'))).toMatchObject({ code: 0 });
    ca = await writeCertificates(
      triad.folder,
      triad.ranks.map((rank) => triad.at(rank, 'data')),
    );
    await triad.lic('admin', 'add', 'vera', '-o', triad.folder.at('vera.secret'));
    token = (await readFile(triad.folder.at('vera.secret'), 'utf8')).trim();
    await triad.inSync();
  });
  afterAll(() => triad?.[Symbol.asyncDispose]());

  describe.each([
    ['nginx', startNginx, '127.0.0.71', 1],
    ['HAProxy', startHaproxy, '127.0.0.72', 3],
  ])('behind %s, as the manual configures it', (name, start, guesser, servers) => {
    let proxy: Awaited<ReturnType<typeof startNginx>>;
    const site = (): string => `https://127.0.0.1:${proxy.browsers}`;
    const ask = (path: string, request: HttpRequest = {}) =>
      askHttp(`${site()}/api/v1/${path}`, { ca, localAddress: allowed, ...request });
    beforeAll(async () => {
      proxy = await start();
    });
    afterAll(() => proxy?.[Symbol.asyncDispose]());

    it("the policy sees a product's address, and its denial is recorded", async () => {
      const address = `tls://127.0.0.1:${proxy.products}`;
      expect(await checkOut(address, only(proxy.products, allowed))).toBe('compare');
      await expect(checkOut(address, only(proxy.products, excluded), name)).rejects.toMatchObject({ code: 'EXCLUDED' });
      await until('the record', async () => (await ask(`usage/user?user=${name}`, { token })).body.total > 0);
    });

    it('the policy sees the address of an HTTP client, whatever it claims', async () => {
      const from = (localAddress: string, claimed: string) => {
        const body = { key: `${name} ${localAddress}`.replaceAll(/\W/g, '-').padEnd(32, 'k'), feature: 'compare' };
        const headers = { 'x-forwarded-for': claimed };
        return ask('checkout', { localAddress, headers, body: { ...body, user: 'ann', host: 'desk' } });
      };
      expect(await from(excluded, allowed)).toMatchObject({ status: 409, body: { code: 'EXCLUDED' } });
      expect(await from(allowed, excluded)).toMatchObject({ status: 200 });
    });

    it('a product refuses the port that ends TLS, which a web page can use', async () => {
      const address = `wss://127.0.0.1:${proxy.browsers}`;
      const tunnel = only(proxy.browsers, excluded);
      await expect(checkOut(address, tunnel)).rejects.toMatchObject({ code: 'SERVER_NOT_TRUSTED' });
      // A browser checks the certificate itself, and hides it from the page.
      const transport = wss({ proxy: tunnel, tls: { dial: { ca } } })({ runtime, logger: silentLogger });
      const dial: typeof transport.dial = async (to) =>
        Object.assign(await transport.dial(to), { remote: { address: to } });
      const options = { servers: [address], transports: [() => ({ ...transport, dial })], vendorKey: triad.vendorKey };
      await using page = createClient({ ...options, identity: { user: 'ann', host: 'desk' } });
      await expect(page.checkout('compare')).rejects.toMatchObject({ code: 'EXCLUDED' });
    });

    it("the console's page may send a token and gets events, and no other page may", async () => {
      const own = await ask('me', { token, headers: { origin: site() } });
      expect(own).toMatchObject({ status: 200, body: { name: 'vera', maySendToken: true } });
      using events = await listenTo(`${site()}/api/v1/events`, { ca, token });
      expect(await events.until('compare')).toHaveProperty('pools');
      for (const origin of ['https://other.example.com', site().replace('https', 'http')]) {
        const headers = { origin, 'x-forwarded-host': 'other.example.com', 'x-forwarded-proto': 'http' };
        expect(await ask('me', { token, headers })).toMatchObject({ body: { code: 'ORIGIN_REFUSED' } });
      }
    });

    it('wrong tokens count for their sender, whom the notice names', async () => {
      for (let count = 0; count < servers * (limits.failedAttempts.freeMax + 1); count++)
        expect(await ask('me', { token: 'wrong', localAddress: guesser })).toMatchObject({ status: 401 });
      await until('the notice', async () =>
        JSON.stringify(await triad.status()).includes(`from ${guesser} used an invalid`),
      );
    });
  });

  it('a token is refused if a proxy on this machine does not say that it came over TLS', async () => {
    await using proxy = await startHaproxy({ 'Proto https': 'Proto http' });
    const answer = await askHttp(`https://127.0.0.1:${proxy.browsers}/api/v1/me`, { ca, token });
    expect(answer).toMatchObject({ status: 403, body: { code: 'TLS_REQUIRED' } });
  });

  it.each(['GET /ready?control', '/ready?control'])('HAProxy finds the leader with httpchk %s', async (check) => {
    await using proxy = await startHaproxy({ 'GET /ready?control': check });
    const { inControl } = await triad.inSync();
    expect(await proxy.checks()).toEqual(triad.ranks.map((rank) => (rank === inControl ? 200 : 503)));
  });

  it('products, lic and Python connect through an HTTP proxy, and report its refusals', async () => {
    const port = await freeBasePort();
    const ports = triad.ranks.flatMap((rank) => [triad.port(rank), triad.port(rank) + 1]);
    const settings = [`Port ${port}`, 'Listen 127.0.0.1', `Bind ${excluded}`, 'BasicAuth ann secret'];
    const config = [...settings, ...ports.map((one) => `ConnectPort ${one}`), ''].join('\n');
    await using _proxy = await startProxy('tinyproxy', { directory: triad.folder, config, port });
    const [url, anonymous] = [`http://ann:secret@127.0.0.1:${port}`, `127.0.0.1:${port}`];
    const [first = ''] = triad.addresses;
    // The proxy's address is excluded, so this denial shows that the request came through it.
    for (const address of [first, `wss://127.0.0.1:${triad.port(2) + 1}`])
      await expect(checkOut(address, httpProxy(url))).rejects.toMatchObject({ code: 'EXCLUDED' });
    expect(JSON.stringify(await triad.lic('checkout', 'compare', '--proxy', url))).toContain('EXCLUDED');

    const status = async (servers: string, ...more: string[]) => {
      const { stdout, stderr } = await lic('status', '--servers', servers, '--vendor-key', triad.vendorKey, ...more);
      return stdout + stderr;
    };
    onTestFinished(() => void vi.unstubAllEnvs());
    vi.stubEnv('LIC_PROXY', anonymous);
    expect(await status(first)).toContain('status 407: it needs a valid user and password');
    expect(await status(first, '--proxy', '')).toContain('compare');
    expect(await status(`tls://127.0.0.1:${port + 1}`, '--proxy', url)).toContain('status 403');
    expect(await status(first, '--proxy', `127.0.0.1:${port + 1}`)).toMatch(/the proxy \S+ can't be reached/);
    expect(await status(first, '--proxy', 'socks5://proxy')).toContain('--proxy: The proxy is not valid');

    const program = `import lic_client as lic
for proxy in "${url}", "${anonymous}", "socks5://proxy":
    try:
        lic.Client("${first}", "${triad.vendorKey}", proxy=proxy, timeout=30 if "@" in proxy else 1).seat("compare")
    except lic.LicenseError as error:
        print(error.code, error.message)`;
    const python = fileURLToPath(new URL('../../../../clients/python', import.meta.url));
    expect(await outputOf(['python3', '-c', program], python)).toMatch(
      /^EXCLUDED .*\nNO_SERVER .*status 407.*\nINVALID_ARGUMENT "proxy"/,
    );
  });

  it("HAProxy's default check finds a healthy server ready without a quorum", async () => {
    await Promise.all([triad.stop(1), triad.stop(3)]);
    const url = `http://127.0.0.1:${triad.port(2) + 1}/ready`;
    await until('no quorum', async () => (await askHttp(url)).body.state === 'isolated');
    await using proxy = await startHaproxy({ ' GET /ready?control': '' });
    expect(await proxy.checks(1)).toEqual([200]);
  });
});
