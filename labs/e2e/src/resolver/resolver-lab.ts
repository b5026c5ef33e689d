import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { asDaemon } from '@lic/support/daemon';
import { licCommand, RunningProcess } from '@lic/support/lic-process';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { writeTriadLicense } from '@lic/support/triad-license';

/** The contents of `/etc/resolv.conf`. services.cjs has these name servers. */
const resolvers = {
  quick: 'nameserver 127.0.0.52',
  /** The first name server is silent, so each lookup takes 5 s. */
  slow: 'nameserver 127.0.0.51\nnameserver 127.0.0.52',
  /** Each lookup takes longer than a checkout waits for servers. */
  slower: 'nameserver 127.0.0.51\nnameserver 127.0.0.52\noptions timeout:11',
  dead: 'nameserver 127.0.0.51\noptions timeout:1 attempts:1',
  /** Quick until {@link ResolverLab.stopNameServer}, and then silent for a minute. */
  stoppable: 'nameserver 127.0.0.53\noptions timeout:30',
} as const;

/** How a process of the lab resolves names. */
export type Resolver = keyof typeof resolvers;

const names = ['primary', 'secondary', 'tertiary'] as const;

/** Packets to 2001:db8::2 and its neighbours go to an Ethernet address that nobody has. The answers of 127.0.0.4 are dropped. */
const setUp = `ip link set lo up; ip addr add 127.0.0.2/8 dev lo
ip link add near type veth peer name far; ip link set near up; ip link set far up
ip addr add 2001:db8::1/64 dev near nodad
for host in 2 3 4 5 6 7 8 9; do ip neigh add 2001:db8::$host lladdr 02:00:00:00:00:01 dev near; done
ip rule add pref 10 lookup local; ip rule add pref 5 from 127.0.0.4 blackhole; ip rule del pref 0
cd "$0"; exec "$@"`;

/** Without `files`, even `localhost` needs a name server. */
const useResolver = 'mount --bind "$0" /etc/resolv.conf; mount --bind nsswitch.conf /etc/nsswitch.conf; exec "$@"';

/**
 * A network namespace with its own name servers, and a triad that knows its servers by name. Each process has a mount
 * namespace, and so its own `/etc/resolv.conf`.
 */
export class ResolverLab implements AsyncDisposable {
  readonly addresses = names.map((name, at) => `tls://${name}.test:${7411 + 10 * at}`);
  readonly servers: RunningProcess[] = [];
  readonly #directory: TemporaryDirectory;
  readonly #services: RunningProcess;
  #vendorKey = '';

  private constructor(directory: TemporaryDirectory) {
    this.#directory = directory;
    const services = [directory.path, process.execPath, join(import.meta.dirname, 'services.cjs')];
    this.#services = new RunningProcess(...asDaemon(['unshare', '--net', 'sh', '-ec', setUp, ...services]));
  }

  static async make(): Promise<ResolverLab> {
    const lab = new ResolverLab(await TemporaryDirectory.make());
    for (const [name, text] of Object.entries(resolvers)) await writeFile(lab.#directory.at(name), `${text}\n`);
    await writeFile(lab.#directory.at('nsswitch.conf'), 'passwd: files\ngroup: files\nhosts: dns\n');
    return lab;
  }

  /** Waits for the name servers and the web server. */
  async untilStarted(): Promise<void> {
    await this.#services.line('started');
  }

  /** Starts the triad behind the slow resolver, and waits until it grants seats. */
  async startTriad(): Promise<void> {
    await this.untilStarted();
    const servers = names.map((name, at) => ({ rank: at + 1, name, address: this.addresses[at] ?? '' }));
    const features = [{ name: 'cad', version: '1.0', count: 100 }];
    this.#vendorKey = await writeTriadLicense(this.#directory.path, servers, features);
    for (const [at, name] of names.entries()) {
      const config = {
        ...{ license: 'license.json', vendorKey: '../vendor/vendor.pub', identity: 'identity.key', data: 'data' },
        listen: [`tls://127.0.0.1:${7411 + 10 * at}`, `ws://127.0.0.1:${7412 + 10 * at}`],
        signIn: { issuer: 'http://localhost:8080', clientId: 'lic', roles: { admin: ['admins'] } },
      };
      await writeFile(this.#directory.at(name, 'lic.json'), JSON.stringify(config));
      this.servers.push(this.run('slow', [...licCommand, 'serve', '-c', `${name}/lic.json`, '--new']));
    }
    await Promise.any(this.servers.map((server) => server.line('in control')));
  }

  /** The command line that runs a command in the lab, as a client of these servers. */
  inside(resolver: Resolver, command: readonly string[], servers = this.addresses): [string, ...string[]] {
    const enter = ['--net', '--target', String(this.#services.pid), `--wd=${this.#directory.path}`];
    const site = [`LIC_SERVERS=${servers.join(',')}`, `LIC_VENDOR_KEY=${this.#vendorKey}`];
    const env = ['env', `XDG_CONFIG_HOME=${this.#directory.path}`, ...site];
    return ['nsenter', ...enter, 'unshare', '--mount', 'sh', '-ec', useResolver, resolver, ...env, ...command];
  }

  run(resolver: Resolver, command: readonly string[], servers?: string[]): RunningProcess {
    return new RunningProcess(...this.inside(resolver, command, servers));
  }

  async stopNameServer(): Promise<void> {
    await writeFile(this.#directory.at('stopped'), '');
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const child of [...this.servers, this.#services]) await child[Symbol.asyncDispose]();
    await this.#directory[Symbol.asyncDispose]();
  }
}
