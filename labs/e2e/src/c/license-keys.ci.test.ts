// Products in C++, Fortran and C# with the real service, and the HTTP clients that they post with: libcurl and that of
// .NET. The conformance suite has the rules of the C library below them.

import { once } from 'node:events';
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { sha256Hex, signLicense } from '@lic/core';
import { compileCpp, compileFortran, dotnetProgram, missingFor } from '@lic/support/bindings-build';
import { needs } from '@lic/support/built-once';
import { cSources } from '@lic/support/c-build';
import { spawnSync } from '@lic/support/children';
import { licCommand, RunningProcess } from '@lic/support/lic-process';
import { NetworkNamespace } from '@lic/support/network-namespace';
import { inRepository } from '@lic/support/repository';
import { outputOf, sh } from '@lic/support/shell';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { ServedOffice, vendorKey } from '../office-service/served-office.ts';
import { titled } from './builds.ts';

const timeout = 600_000;
const missing =
  missingFor.cpp() ||
  missingFor.fortran() ||
  missingFor.dotnet() ||
  needs('curl-config', 'tinyproxy', 'openssl', 'ip') ||
  (spawnSync('unshare', ['--net', '--mount', 'true']).status === 0 ? '' : 'needs namespaces');

const feature = { name: 'one', version: '1' };
const trial = await signLicense({
  terms: { vendor: 'acme', licensee: 'Trial', servers: [], features: [{ ...feature, count: 1, days: 30 }] },
  id: 'TRIAL',
  issuedAt: '2020-01-01T00:00:00Z',
  privateKeyPem: vendorKey.privateKeyPem,
});

/** How many requests each path below `/flaky` has got. */
const flakyCounts = new Map<string, number>();

/** Breaks the first connection, answers the second with 502, and then asks for a pause that no call waits for. */
function answerFlakily(url: string, response: ServerResponse): void {
  const count = (flakyCounts.get(url) ?? 0) + 1;
  flakyCounts.set(url, count);
  if (count === 1) response.destroy();
  else if (count === 2) response.writeHead(502).end();
  else response.writeHead(503, { 'retry-after': '3600' }).end();
}

/** The first part of the path selects what goes wrong. */
const faulty = createServer(({ url = '', headers }, response) => {
  if (url.startsWith('/flaky')) answerFlakily(url, response);
  else if (url.startsWith('/agent')) response.writeHead(headers['user-agent']?.startsWith('lic-') ? 418 : 403).end();
  else if (url.startsWith('/redirect')) response.writeHead(307, { location: '/huge?secret' }).end();
  else if (url.startsWith('/huge')) response.writeHead(200).end(' '.repeat(4 * 2 ** 20 + 1));
  else {
    const timer = setInterval(() => response.write(' '), 100);
    response.on('close', () => clearInterval(timer));
  }
});

/** As a proxy, it opens no tunnel: it shows whether there is a `User-Agent`, or keeps silent for hosted seats. */
faulty.on('connect', ({ url = '', headers }, socket) => {
  socket.on('error', () => {}).on('end', () => socket.end());
  if (url.endsWith(`:${hostingPort}`)) socket.resume();
  else socket.end(`HTTP/1.1 ${headers['user-agent']?.startsWith('lic-') ? 418 : 403} No\r\nContent-Length: 0\r\n\r\n`);
});

let served: ServedOffice;
let hosting: RunningProcess;
let hostingPort: number;
let network: NetworkNamespace;
const at = (...names: string[]): string => served.folder.at(...names);
const faultyPort = (): number => (faulty.address() as AddressInfo).port;
const serviceAt = (host: string): string => served.url.replace('127.0.0.1', host);
const withCurl = (): readonly string[] => [at('curl_post.o'), '-lcurl'];
const unavailable = (cause: string) => expect.stringMatching(new RegExp(`^ACTIVATION_UNAVAILABLE: .*(${cause})`, 'i'));

const writeCatalog = (address: string) =>
  served.writeCatalog({ products: { studio: { features: [feature] } }, hosting: { addresses: [address] } });

async function startHosting(): Promise<void> {
  const files = ['--secret', at('hosting.secret'), '--data', at('seats')];
  const ports = ['--listen', '127.0.0.1:0', '--http-listen', '127.0.0.1:0'];
  const command = ['hosting', 'serve', '--office-url', serviceAt('localhost'), ...files, ...ports, '--json'];
  hosting = new RunningProcess(
    'env',
    `NODE_EXTRA_CA_CERTS=${at('ours/ca-certificates.crt')}`,
    ...licCommand,
    ...command,
  );
  hostingPort = Number(new URL(JSON.parse(await hosting.line('"ready"')).address).port);
  await writeCatalog(`tls://vendor.test:${hostingPort}`);
}

async function setUp(): Promise<void> {
  served = await ServedOffice.make();
  // The secret needs an address in the catalog, before the hosting has its port.
  await writeCatalog('tls://127.0.0.1:1');
  await served.lic(`office hosting-secret -o ${at('hosting.secret')}`);
  const request = 'openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 30';
  await sh(
    `for ca in ours other; do mkdir $ca; ${request} -keyout $ca.key -out $ca/ca-certificates.crt -subj /CN=$ca; done
     ${request} -keyout key.pem -out cert.pem -subj /CN=service -CA ours/ca-certificates.crt -CAkey ours.key \\
       -addext subjectAltName=DNS:localhost,DNS:vendor.test -addext basicConstraints=CA:false
     cc -c '-I${cSources}/include' '${cSources}/examples/curl_post.c'`,
    at(),
  );
  await served.start('--tls-cert', at('cert.pem'), '--tls-key', at('key.pem'));
  await startHosting();
  await once(faulty.listen(0, '127.0.0.1'), 'listening');
  // Only the proxy knows the name vendor.test.
  writeFileSync(at('hosts'), '127.0.0.1 vendor.test\n');
  writeFileSync(at('proxy.conf'), 'Port 3128\nListen 127.0.0.1\nBasicAuth ann secret\n');
  // The second rule discards the answers of 127.0.0.4, which getaddrinfo() sorts first.
  const drop = 'ip rule add pref 10 lookup local; ip rule add pref 5 from 127.0.0.4 blackhole; ip rule del pref 0';
  writeFileSync(at('two-addresses'), '127.0.0.4 vendor.test\n127.0.0.1 vendor.test\n');
  writeFileSync(at('gai.conf'), 'precedence ::ffff:127.0.0.4/128 100\nprecedence ::ffff:127.0.0.1/128 99\n');
  const proxy = `${drop}; mount --bind '${at('hosts')}' /etc/hosts; tinyproxy -d -c '${at('proxy.conf')}' &
    until [ $(ss -Hltn | wc -l) = 4 ]; do sleep 0.05; done`;
  const ports = [Number(new URL(served.url).port), faultyPort(), hostingPort];
  network = await NetworkNamespace.start(served.folder, ports, proxy);
}

interface Run {
  /** The name of a machine, which has its own host id, home and trust store. */
  readonly machine: string;
  readonly key: string;
  readonly url?: string;
  readonly proxy?: string;
  readonly trusts?: 'ours' | 'other';
  /** Shell commands that set the machine's proxy variables and names. */
  readonly site?: string;
}

async function run(product: readonly string[], steps: string, options: Run): Promise<readonly string[]> {
  const { machine, key, url = serviceAt('localhost'), proxy = '', trusts = 'ours' } = options;
  const { site = 'export https_proxy=http://127.0.0.1:1 no_proxy=vendor.test' } = options;
  mkdirSync(at(machine), { recursive: true });
  writeFileSync(at(machine, 'machine-id'), sha256Hex(machine).slice(0, 32));
  const script = `export HOME="$PWD" XDG_CONFIG_HOME="$PWD" XDG_STATE_HOME="$PWD" LC_ALL=C.UTF-8
    export SSL_CERT_FILE=/etc/ssl/certs/ca-certificates.crt
    unset https_proxy HTTPS_PROXY http_proxy HTTP_PROXY all_proxy ALL_PROXY no_proxy NO_PROXY; ${site}
    mount --bind machine-id /etc/machine-id; mount --bind ../${trusts} /etc/ssl/certs
    for path in /sys/class /sys/block /var/lib; do mount -t tmpfs none $path; done; exec "$@"`;
  const command = [...product, vendorKey.publicKey, trial, url, proxy, key, ...steps.split(' ')];
  const inMachine = [...network.enter, 'unshare', '--mount', 'sh', '-ec', script, 'sh'];
  return (await outputOf([...inMachine, ...command], at(machine))).trimEnd().split('\n');
}

describe.skipIf(missing !== '')(titled('with a license key', missing), { timeout }, () => {
  const products = new Map<string, readonly string[]>();
  const runIn = (language: string, steps: string, options: Run) => run(products.get(language) ?? [], steps, options);

  beforeAll(async () => {
    await setUp();
    const cpp = inRepository('clients/cpp/tests/license_key.cpp');
    const fortran = inRepository('clients/fortran/tests/license_key.f90');
    products.set('cpp', [await compileCpp(cpp, at('cpp'), withCurl())]);
    products.set('fortran', [await compileFortran(fortran, at('fortran'), withCurl())]);
    products.set('dotnet', await dotnetProgram('LicenseKey'));
  }, timeout);

  afterAll(async () => {
    faulty.close().closeAllConnections();
    await network?.[Symbol.asyncDispose]();
    await hosting?.[Symbol.asyncDispose]();
    await served?.[Symbol.asyncDispose]();
  });

  it.for(['cpp', 'fortran', 'dotnet'])('%s goes from its trial to a key, a refresh and a move', async (language) => {
    const key = await served.sell(language, { licensee: 'Änn', machines: 1 });
    const on = (name: string, steps: string) => runIn(language, steps, { machine: `${language}-${name}`, key });
    const activated = expect.stringMatching(/^Änn short \S+ \(\)$/);
    const first = await on('old', 'checkout activate checkout refresh');
    expect(first).toEqual(['trial', activated, 'file', first[1]]);
    const [refusal, request = ''] = await on('new', 'activate request');
    expect(refusal).toMatch(/^NO_PLACES: /);
    expect(JSON.parse(request)).toMatchObject({ licActivation: 1, vendor: 'acme', key });
    expect(await on('old', 'deactivate checkout')).toEqual(['released', 'trial']);
    expect(await on('new', 'activate checkout')).toEqual([activated, 'file']);
    const untrusted = { machine: `${language}-new`, key, trusts: 'other' } as const;
    expect(await runIn(language, 'refresh list checkout', untrusted)).toEqual([
      unavailable('certificate'),
      expect.stringContaining('(ACTIVATION_UNAVAILABLE)'),
      'file',
    ]);
  });

  const sellHosted = (customer: string) =>
    served.sell(customer, { licensee: 'Änn', hosted: true, machines: undefined });
  const hostedSeat = ['a hosted seat of Änn', 'server'];
  const workingProxy = 'http://ann:secret@127.0.0.1:3128';

  it.for([
    ['cpp', 'tests/license_key.cpp'],
    ['fortran', 'tests/license_key.f90'],
    ['dotnet', 'LicenseKey/Program.cs'],
  ] as const)("%s takes a hosted seat through the site's proxy, as its README does", async ([language, source]) => {
    const unindented = (name: string) =>
      readFileSync(inRepository(`clients/${language}/${name}`), 'utf8').replaceAll(/^ +/gm, '');
    const [, lines] = /## Hosted seats.*?```\w+\n(.*?)```/s.exec(unindented('README.md')) ?? [];
    expect(unindented(source)).toContain(lines);
    const machine = `${language}-hosted`;
    const options = { machine, key: await sellHosted(machine), site: `export https_proxy=${workingProxy}` };
    expect(await runIn(language, 'hosted', options)).toEqual(hostedSeat);
  });

  it("reaches hosted seats directly beside a site's proxy that is silent or dead", async () => {
    const key = await sellHosted('direct');
    for (const port of [faultyPort(), 1]) {
      const site = `export https_proxy=http://127.0.0.1:${port}; mount --bind ../hosts /etc/hosts`;
      expect(await runIn('cpp', 'hosted', { machine: 'direct', key, site })).toEqual(hostedSeat);
    }
  });

  it("dotnet follows the system's proxy, and goes directly if that fails", async () => {
    const options = { machine: 'system', key: await sellHosted('system'), url: serviceAt('vendor.test') };
    // On Linux, .NET takes the system's proxy from this variable, which the C library does not read.
    expect(await runIn('dotnet', 'hosted', { ...options, site: `export all_proxy=${workingProxy}` })).toEqual(
      hostedSeat,
    );
    const site = 'export all_proxy=http://127.0.0.1:1; mount --bind ../hosts /etc/hosts';
    expect(await runIn('dotnet', 'hosted', { ...options, site })).toEqual(hostedSeat);
  });

  // Fortran posts with the same function as C++.
  describe.concurrent.for(['cpp', 'dotnet'])('the HTTP client of %s', (language) => {
    it('uses the proxy with its password, except on loopback', async () => {
      const machine = `${language}-proxy`;
      const key = await served.sell(machine);
      const through = async (password: string, host: string) => {
        const proxy = `http://ann:${password}@127.0.0.1:3128`;
        return (await runIn(language, 'activate', { machine, key, proxy, url: serviceAt(host) })).join();
      };
      const refusal = await through('hunter2', 'vendor.test');
      expect(refusal).toEqual(unavailable('\\b40[17]\\b'));
      expect(refusal).not.toContain('hunter2');
      expect(await through('s%65cret', 'vendor.test')).toContain(' short ');
      expect(await through('hunter2', 'localhost')).toContain(' short ');
    });

    it('sends a User-Agent, also to a proxy', async () => {
      const origin = `http://127.0.0.1:${faultyPort()}`;
      const options = { machine: `${language}-agent`, key: 'KEY' };
      expect(await runIn(language, 'activate', { ...options, url: `${origin}/agent` })).toEqual([unavailable(' 418')]);
      const proxied = { ...options, url: serviceAt('vendor.test'), proxy: origin };
      expect(await runIn(language, 'activate', proxied)).toEqual([unavailable("[ ']418\\b")]);
    });

    it("refuses another name's certificate, a redirect and a huge answer", async () => {
      const ask = (url: string) => runIn(language, 'activate', { machine: `${language}-faults`, key: 'KEY', url });
      expect(await ask(serviceAt('127.0.0.1'))).toEqual([unavailable('certificate.*name.*has a captive portal')]);
      expect(await ask(`http://127.0.0.1:${faultyPort()}/redirect`)).toEqual([
        unavailable('it redirects to http://[\\d.:]+/huge\\. If this network has a captive portal'),
      ]);
      expect(await ask(`http://127.0.0.1:${faultyPort()}/huge`)).toEqual([unavailable('4 MiB|4194304')]);
    });

    it('repeats after a broken connection and a 502, and obeys Retry-After', async () => {
      const url = `http://127.0.0.1:${faultyPort()}/flaky/${language}`;
      const options = { machine: `${language}-flaky`, key: 'KEY', url };
      expect(await runIn(language, 'activate', options)).toEqual([unavailable(' 503')]);
      expect(flakyCounts.get(`/flaky/${language}/v1/activate`)).toBe(3);
    });

    it("goes on to the next address of the service's name if the first drops packets", async () => {
      const machine = `${language}-addresses`;
      const site = 'mount --bind ../two-addresses /etc/hosts; mount --bind ../gai.conf /etc/gai.conf';
      const options = { machine, key: await served.sell(machine), url: serviceAt('vendor.test'), site };
      expect(await runIn(language, 'activate', options)).toEqual([expect.stringContaining(' short ')]);
    });

    it('works on, and exits, while the answer to an urgent refresh drips', async () => {
      const machine = `${language}-drip`;
      const key = await served.sell(machine);
      await runIn(language, 'activate', { machine, key });
      const names = () => readdirSync(at(machine, 'acme/licenses'));
      const record = at(machine, 'acme/licenses', names().find((name) => name.endsWith('.json')) ?? '');
      const urgent = { ...JSON.parse(readFileSync(record, 'utf8')), refreshAtMs: 1, urgentAtMs: 1 };
      writeFileSync(record, JSON.stringify(urgent));
      const dripping = { machine, key, url: `http://127.0.0.1:${faultyPort()}/drip` };
      const isRunningOut = expect.stringMatching(/ other \S+ \(ACTIVATION_UNAVAILABLE\)$/);
      expect(await runIn(language, 'checkout list', dripping)).toEqual(['file', isRunningOut]);
      expect(names()).toContainEqual(expect.stringMatching(/\.attempt$/));
      if (process.env.LIC_LONG === '1')
        expect(await runIn(language, 'refresh', dripping)).toEqual([unavailable('30 s|timed out')]);
    });
  });
});
