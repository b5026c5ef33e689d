import { readFile, writeFile } from 'node:fs/promises';
import { lic } from '@lic/command/src/testing/lic.ts';
import { NetworkLab } from '@lic/support/network-lab';
import { sh } from '@lic/support/shell';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { until } from '@lic/support/waiting';
import { expect } from 'vitest';
import { builtPackage } from '../installed/artifacts.ts';
import type { Vendor } from '../setup/vendor.ts';
import { Machine, type MachineOptions } from './machine.ts';
import { packageFiles } from './packages.ts';

const names = ['lic1', 'lic2', 'lic3'] as const;
type Three<Value> = [Value, Value, Value];

/** A line for the configuration, by which checkouts open 13 s after each beginning instead of 73 s. */
export const shortLease = 'lease: 10s';

/** Bounds a wait for servers or Prometheus on a busy machine, ms. */
const waitMsMax = 240_000;

/** Waits until `probe` no longer fails. */
export const eventually = (what: string, probe: () => Promise<unknown>): Promise<unknown> =>
  until(what, async () => (await probe()) ?? true, { boundMs: waitMsMax });

/** The four machines of docs/run, the vendors, and the steps that are the same for the package and for containers. */
export class Site implements AsyncDisposable {
  readonly lab = new NetworkLab(['admin', ...names, 'acme', 'globex']);
  admin!: Machine;
  servers!: Three<Machine>;
  readonly #machines: Machine[] = [];
  /** What each machine needs to reach the vendors' services. */
  readonly #published: ((machine: Machine) => Promise<unknown>)[] = [];
  readonly #vendors: TemporaryDirectory;
  readonly #options: MachineOptions;

  private constructor(vendors: TemporaryDirectory, options: MachineOptions) {
    this.#vendors = vendors;
    this.#options = options;
  }

  /** A site without machines. */
  static async make(options: MachineOptions = {}): Promise<Site> {
    return new Site(await TemporaryDirectory.make(), options);
  }

  /** Boots four machines, and installs the package on the admin machine. */
  async boot(): Promise<void> {
    this.admin = await this.bootMachine('admin');
    await this.bootServers();
    await this.admin.run('install');
  }

  /** Boots three empty machines. The earlier ones are lost. */
  async bootServers(): Promise<void> {
    for (const lost of this.#machines.splice(1)) await lost[Symbol.asyncDispose]();
    this.servers = [await this.bootMachine('lic1'), await this.bootMachine('lic2'), await this.bootMachine('lic3')];
  }

  /** Boots an empty machine with the name and address of a server, which is lost. */
  async replaceServer(at: 0 | 1 | 2): Promise<Machine> {
    for (const lost of this.#machines.splice(this.#machines.indexOf(this.servers[at]), 1))
      await lost[Symbol.asyncDispose]();
    this.servers[at] = await this.bootMachine(names[at]);
    return this.servers[at];
  }

  /** The text of each machine's /etc/hosts. */
  get hosts(): string {
    const lines = ['admin', ...names].map((one) => `${this.lab.host(one).address} ${one}.example.com ${one}\n`);
    return `127.0.0.1 localhost\n${lines.join('')}`;
  }

  /** Boots an empty machine. */
  async bootMachine(name: string): Promise<Machine> {
    const machine = await Machine.boot(this.lab.host(name), this.hosts, this.#options);
    this.#machines.push(machine);
    const { format = 'deb' } = this.#options;
    await machine.put(packageFiles[format], await readFile(await builtPackage(format)));
    for (const introduce of this.#published) await introduce(machine);
    return machine;
  }

  /** Serves a vendor's keys by HTTPS on its own host, with a certificate that the machines' systems trust. */
  async publish(name: string, vendor: Vendor): Promise<void> {
    const [host, cert, key] = [this.lab.host(name), vendor.directory.at('cert.pem'), vendor.directory.at('key.pem')];
    const subject = `-subj /CN=${name} -addext subjectAltName=DNS:licenses.${name}.example`;
    await sh(`openssl req -x509 -newkey ed25519 -nodes ${subject} -out '${cert}' -keyout '${key}'`, '.');
    await vendor.serve(['--listen', `${host.address}:443`, '--tls-cert', cert, '--tls-key', key], host.enter);
    const introduce = async (machine: Machine) => {
      await machine.put('vendor.pem', await readFile(cert));
      await machine.sh(`sudo mkdir -p /etc/ssl/certs && sudo tee -a /etc/ssl/certs/ca-certificates.crt <vendor.pem
        echo ${host.address} licenses.${name}.example | sudo tee -a /etc/hosts`);
    };
    this.#published.push(introduce);
    for (const machine of this.#machines) await introduce(machine);
  }

  /** Does the same on all three servers. */
  onEach<Value>(work: (server: Machine, at: number) => Promise<Value>): Promise<Value[]> {
    return Promise.all(this.servers.map(work));
  }

  /** The vendor's part: signs a license for the keys that the servers have printed, and gives it to all machines with the vendor's key. */
  async sign(vendor: string, printed: readonly string[], files: { license: string; key: string }): Promise<void> {
    const at = (name: string) => this.#vendors.at(vendor, name);
    const servers = names.map((name, index) => ({
      rank: index + 1,
      name,
      address: `tls://${name}.example.com:7411`,
      key: /ed25519:[\w-]+/.exec(printed[index] ?? '')?.[0],
    }));
    const features = [{ name: 'compare', version: '1.0', count: 2 }];
    // A vendor who has a key keeps it.
    await lic('keygen', '-o', at('.'));
    await writeFile(at('terms.json'), JSON.stringify({ vendor, licensee: 'Example', servers, features }));
    const signed = await lic('sign', at('terms.json'), '-k', at('vendor.key'), '-o', at(files.license));
    expect(signed.code, signed.stderr).toBe(0);
    for (const machine of this.#machines) {
      await machine.put(files.license, await readFile(at(files.license)));
      await machine.put(files.key, await readFile(at('vendor.pub')));
    }
  }

  /** Waits until all three servers are in sync and checkouts are open, and takes a seat. */
  async serves(): Promise<void> {
    await eventually('three servers in sync', async () =>
      expect(await this.admin.sh('lic status')).toMatch(/^In sync: .* term \d+\.\n/),
    );
    expect(await this.admin.run('try')).toContain('at work under a seat');
  }

  /** Lets two users run one job after the other. The result stops them, and resolves to a line for each job. */
  async load(): Promise<() => Promise<string>> {
    const job = 'lic run --feature compare -- echo granted || echo FAILED';
    const users = this.admin.sh(`for user in 1 2; do until [ -e stop ]; do ${job}; done >>jobs & done; wait`);
    // If the test fails first, the machine is gone.
    users.catch(() => {});
    await eventually('the load', () => this.admin.sh('grep granted jobs'));
    return async () => {
      await this.admin.sh('touch stop');
      await users;
      return String(await this.admin.get('jobs'));
    };
  }

  /** Moves the first secret from lic1 to the admin machine, and writes the profile there. */
  async becomeAdministrator(): Promise<void> {
    await this.admin.put('admin.secret', await this.servers[0].get('admin.secret'));
    await this.admin.run('profile');
  }

  /** Sets up Prometheus, and waits until it has scraped all three servers. */
  async monitor(): Promise<void> {
    await this.admin.run('prometheus');
    await eventually('three scraped servers', async () =>
      expect((await this.admin.run('scraped')).match(/ => 1 @/g)).toHaveLength(3),
    );
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const part of [...this.#machines, this.#vendors]) await part[Symbol.asyncDispose]();
    this.lab[Symbol.dispose]();
  }
}
