import { X509Certificate } from 'node:crypto';
import { chmod, mkdir, readFile, writeFile } from 'node:fs/promises';
import { connect } from 'node:net';
import { createSecureContext, TLSSocket } from 'node:tls';
import { needs } from '@lic/support/built-once';
import { spawnSync } from '@lic/support/children';
import { HostingVendor } from '@lic/support/hosting-vendor';
import { NetworkNamespace } from '@lic/support/network-namespace';
import { sh } from '@lic/support/shell';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import type { ClientUnderTest } from '../clients/client-under-test.ts';
import { answersWithLineFeeds, listenAsProxy } from '../servers/http-proxy.ts';
import { javaKeyStore } from '../servers/java-key-store.ts';
import { type Listener, listen } from '../servers/listener.ts';
import type { Target } from '../servers/servers.ts';
import { configureSquid, missingForSquid } from './squid.ts';

export const proxyHost = 'gate.example.test';
export const seatsDomain = 'seats.acme.test';
const serviceHost = 'keys.acme.test';

/** With this variable, a driver's machine can look the vendor's names up itself, and so connect without a proxy. */
export const withDirectWay = { COMPANY_HOSTS: 'hosts.direct' };

/** In the company's network, the first of these addresses drops all packets, and the second refuses connections. */
const droppingAddress = '127.0.0.4';
const refusingAddress = '127.0.0.3';

/** With this variable, the names of the service and of the proxy lead to the two dead addresses first, and then to the working one. */
export const withDeadAddresses = { COMPANY_HOSTS: 'hosts.dead' };

/** The credentials that the proxies of {@link Company.lineFeedPorts} ask for. */
export const lineFeedCredentials = 'ann:harbor';

/** Discards the kernel's answers from one address. The rule has to precede that for local addresses. */
const dropPackets = `ip rule add pref 10 lookup local; ip rule del pref 0; ip rule add pref 5 from ${droppingAddress} blackhole`;

const makeCertificates = `
  request="openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2"
  $request -keyout ca.key -out ca.pem -subj /CN=Company -addext keyUsage=keyCertSign
  $request -keyout service.key -out service.pem -subj /CN=${serviceHost} -CA ca.pem -CAkey ca.key \\
    -addext basicConstraints=CA:false -addext subjectAltName=DNS:${serviceHost}
  chmod 644 ca.key`;

/** Gives a driver the company's names and authority, and no others. `$0` is the directory of those files. */
const enterMachine = `
  mount --bind "$0/\${COMPANY_HOSTS:-hosts}" /etc/hosts
  mount --bind "$0/nsswitch.conf" /etc/nsswitch.conf
  mount --bind "$0/gai.conf" /etc/gai.conf
  mount --bind "$0/certs" /etc/ssl/certs
  unset SSL_CERT_FILE SSL_CERT_DIR CURL_CA_BUNDLE NODE_EXTRA_CA_CERTS
  exec "$@"`;

const portOf = (address: string): number => Number(new URL(address).port);

/** Why a {@link Company} can't run here. Empty if it can. */
export function missingForCompany(): string {
  const missing = missingForSquid() || needs('unshare', 'nsenter', 'setpriv', 'ip');
  return (
    missing || (spawnSync('unshare', ['--net', '--mount', 'true']).status === 0 ? '' : 'needs root, with namespaces')
  );
}

/**
 * A company's network: a namespace that has only a real Squid, a few faulty proxies, and the ports of a vendor's real office and
 * hosting process. Only Squid can look the vendor's names up.
 */
export class Company implements Target, AsyncDisposable {
  activation = '';
  vendorKeys: readonly string[] = [];
  /** A hosted key with enough seats of `solve` for all. */
  key = '';
  silentPort = 0;
  /** Proxies for the service whose answers to `CONNECT` have bare line feeds. */
  readonly lineFeedPorts: number[] = [];
  /** In the order of their start. */
  readonly #parts: AsyncDisposable[] = [];
  #enter: readonly string[] = [];

  /** The same client, whose drivers run on a machine of the company. */
  inside(client: ClientUnderTest): ClientUnderTest {
    const build = async () => {
      const { argv, directory } = await client.build();
      return { argv: [...this.#enter, ...argv], directory };
    };
    return { ...client, build };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const part of this.#parts.toReversed()) await part[Symbol.asyncDispose]();
  }

  /** If this fails, disposal ends the parts that have started. */
  async start(): Promise<void> {
    const files = this.#own(await TemporaryDirectory.make());
    // Squid gives up root.
    await chmod(files.path, 0o755);
    await sh(makeCertificates, files.path);
    const vendor = this.#own(await HostingVendor.start([{ name: 'solve', version: '12.0', count: 1_000 }]));
    await vendor.writeCatalog(`tls://*.${seatsDomain}:${portOf(vendor.address)}`);
    this.key = await vendor.sell('test', '1y');
    this.vendorKeys = [vendor.vendorKey];
    const { addresses } = await vendor.redeem(this.key);
    const hosts = [serviceHost, ...addresses.map((address) => new URL(address).hostname)];
    const servicePort = portOf(this.#own(await listenWithTls(files, portOf(vendor.officeUrl))).address);
    this.activation = `https://${serviceHost}:${servicePort}`;
    this.silentPort = portOf(this.#own(await listen((socket) => socket.resume())).address);
    for (const answer of answersWithLineFeeds) {
      const proxy = await listenAsProxy(new URL(this.activation).host, this.activation, lineFeedCredentials, answer);
      this.lineFeedPorts.push(portOf(this.#own(proxy).address));
    }

    await writeMachineFiles(files, hosts);
    await configureSquid(files, { hosts, exemptDomain: seatsDomain });
    // Squid names its shared memory alike in each run, and a kill leaves it behind.
    const squid = `mount -t tmpfs tmpfs /dev/shm; (squid -N -d 1 -f ${files.at('squid.conf')} &)`;
    const ports = [servicePort, portOf(vendor.address), this.silentPort, ...this.lineFeedPorts];
    const network = this.#own(await NetworkNamespace.start(files, ports, `${dropPackets}; ${squid}`));
    await network.init.line('Accepting SSL bumped');
    this.#enter = [...network.enter, 'unshare', '--mount', 'sh', '-ec', enterMachine, files.path];
  }

  #own<Part extends AsyncDisposable>(part: Part): Part {
    this.#parts.push(part);
    return part;
  }
}

/** The vendor's reverse proxy, in front of the office's port. */
async function listenWithTls(files: TemporaryDirectory, officePort: number): Promise<Listener> {
  const cert = await readFile(files.at('service.pem'));
  const secureContext = createSecureContext({ cert, key: await readFile(files.at('service.key')) });
  return listen((socket) => {
    const near = new TLSSocket(socket, { isServer: true, secureContext }).on('error', () => {});
    // The office ends a connection that is silent for as long as a handshake can take on a busy machine.
    near.once('data', (request: Buffer) => {
      const far = connect(officePort, '127.0.0.1').on('error', () => near.destroy());
      near.on('close', () => far.destroy());
      far.write(request);
      near.pipe(far).pipe(near);
    });
  });
}

async function writeMachineFiles(files: TemporaryDirectory, vendorHosts: readonly string[]): Promise<void> {
  const authority = await readFile(files.at('ca.pem'));
  await mkdir(files.at('certs/java'), { recursive: true });
  await writeFile(files.at('certs/ca-certificates.crt'), authority);
  await writeFile(files.at('certs/java/cacerts'), javaKeyStore(new X509Certificate(authority).raw));
  await writeFile(files.at('nsswitch.conf'), 'passwd: files\ngroup: files\nhosts: files\n');
  await writeFile(files.at('hosts'), `127.0.0.1 localhost ${proxyHost}\n`);
  await writeFile(files.at('hosts.direct'), `127.0.0.1 localhost ${proxyHost} ${vendorHosts.join(' ')}\n`);
  const addresses = [droppingAddress, refusingAddress, '127.0.0.1'];
  const lines = addresses.map((address) => `${address} ${proxyHost} ${serviceHost}\n`);
  await writeFile(files.at('hosts.dead'), `127.0.0.1 localhost\n${lines.join('')}`);
  // Without these precedences, getaddrinfo() would sort the working address first.
  const precedences = addresses.map((address, at) => `precedence ::ffff:${address}/128 ${100 - at}\n`);
  await writeFile(files.at('gai.conf'), precedences.join(''));
}
