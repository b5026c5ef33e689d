import { readFile, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { type Client, createClient } from '@lic/client';
import { makeCertificate } from '@lic/common/src/keys/certificate.ts';
import { ed25519Scheme, parseLicense, parseTerms, signLicense } from '@lic/core';
import type { Site } from '@lic/protocol/api';
import { siteSchema } from '@lic/protocol/internal/api';
import { LicProcess } from '@lic/support/lic-process';
import { type Outcome, runLic } from '@lic/support/run-lic';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { TriadUnderTest } from '@lic/support/triad-under-test';
import { until } from '@lic/support/waiting';
import { tcp } from '@lic/transport-tcp';

/** What `lic site add --json` prints. */
interface AddedServer {
  readonly config: string;
  readonly servers: readonly { readonly addresses: readonly string[] }[];
  readonly takenOver: readonly string[];
}

/**
 * Three machines, each a directory, that serve the vendor acme with the company's certificate. The vendor globex can be
 * added as an administrator would.
 */
export class Company implements AsyncDisposable {
  readonly acme: TriadUnderTest;
  /** The servers of globex, by rank. */
  readonly globex: LicProcess[] = [];
  globexKey = '';
  /** The addresses that `lic site add` has last printed. */
  globexServers: readonly string[] = [];
  readonly #clients: Client[] = [];
  readonly #files: TemporaryDirectory;

  private constructor(acme: TriadUnderTest, files: TemporaryDirectory) {
    this.acme = acme;
    this.#files = files;
  }

  /** `settings`: further keys of the configurations of acme. */
  static async start(features: readonly object[], settings: object): Promise<Company> {
    const files = await TemporaryDirectory.make();
    const { cert, key } = await makeCertificate(['127.0.0.1'], Date.now());
    const tls = { cert: files.at('company.pem'), key: files.at('company.key') };
    await Promise.all([writeFile(tls.cert, cert), writeFile(tls.key, key)]);
    const keys = Object.entries({ tls, ...settings }).map(([name, value]) => `${name}=${JSON.stringify(value)}`);
    return new Company(await TriadUnderTest.startWithTls(features, keys), files);
  }

  /** The part of globex: it signs a license for the machines' keys, and guesses the addresses that acme has. */
  async buyFromGlobex(features: readonly object[]): Promise<void> {
    const { servers } = parseLicense(await readFile(join(this.acme.triadPath, 'license.json'), 'utf8'));
    const terms = parseTerms({ vendor: 'globex', licensee: 'Test', servers, features });
    const { publicKey, privateKeyPem } = await ed25519Scheme.generate();
    const license = await signLicense({ terms, privateKeyPem, id: 'globex-1', issuedAt: new Date().toISOString() });
    await writeFile(this.#files.at('globex.lic'), license);
    this.globexKey = publicKey;
  }

  /** Runs `lic site add` on the machine of this rank, and starts the server as its service would. */
  async addGlobex(rank: number, ...options: readonly string[]): Promise<AddedServer> {
    const first = this.acme.servers[rank - 1]?.config ?? '';
    const license = [this.#files.at('globex.lic'), '--vendor-key', this.globexKey];
    const { code, stdout, stderr } = await runLic(['site', 'add', ...license, '-c', first, '--json', ...options]);
    if (code !== 0) throw new Error(`lic site add failed: ${stdout}${stderr}`);
    const added = JSON.parse(stdout) as AddedServer;
    this.globexServers = added.servers.flatMap(({ addresses }) => addresses.slice(0, 1));
    this.globex.push(new LicProcess('serve', '-c', added.config, '--new'));
    return added;
  }

  /** Runs `lic` for globex, with the admin token of its first server. */
  licOfGlobex(...args: readonly string[]): Promise<Outcome> {
    const token = join(dirname(this.acme.servers[0]?.config ?? ''), 'globex', 'data', 'admin.token');
    const [first = ''] = this.globexServers;
    return runLic([...args, '--servers', first, '--vendor-key', this.globexKey, '--token-file', token]);
  }

  async applyGlobexPolicy(text: string): Promise<void> {
    await writeFile(this.#files.at('policy.yaml'), text);
    const { code, stderr } = await this.licOfGlobex('policy', 'apply', this.#files.at('policy.yaml'));
    if (code !== 0) throw new Error(`The policy was refused: ${stderr}`);
  }

  /** A product of globex on a user's desk. */
  globexClient(user: string): Client {
    const identity = { user, host: `${user}-ws` };
    const client = createClient({
      servers: this.globexServers,
      vendorKey: this.globexKey,
      transports: [tcp()],
      identity,
    });
    this.#clients.push(client);
    return client;
  }

  /** Runs `lic` as on the admin machine, which knows only the addresses and the key of acme. */
  lic(...args: readonly string[]): Promise<Outcome> {
    const acme = { LIC_SERVERS: this.acme.addresses('tls').join(), LIC_VENDOR_KEY: this.acme.vendorKey };
    return runLic(args, { ...acme, XDG_CACHE_HOME: this.#files.at('cache') });
  }

  /** Waits until `lic status --all` shows these healths, of acme and globex. */
  shows(...healths: readonly string[]): Promise<Site['triads']> {
    let triads: Site['triads'] = [];
    const probe = async () => {
      ({ triads } = siteSchema.parse(JSON.parse((await this.lic('status', '--all', '--json')).stdout)));
      return triads.map(({ health }) => health).join() === healths.join() && triads;
    };
    return until(`the triads are ${healths.join(' and ')}`, probe, { seen: () => triads });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const part of [...this.#clients, ...this.globex, this.acme, this.#files]) await part[Symbol.asyncDispose]();
  }
}
