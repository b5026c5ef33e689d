import { execFileSync, spawnSync } from './children.ts';
import { isAlive } from './lic-process.ts';

/** The requirements of a {@link NetworkLab} that this machine lacks. Empty if there are none. */
export function missingForNetworkLab(): string {
  if (spawnSync('ip', ['-V']).status !== 0) return "needs ip (Debian's package iproute2)";
  const probe = `${namePrefix}${process.pid}-probe`;
  const made = spawnSync('ip', ['netns', 'add', probe], { encoding: 'utf8' });
  if (made.status === 0) ip('netns', 'del', probe);
  return made.status === 0 ? '' : `needs to be allowed to make network namespaces: ${made.stderr.trim()}`;
}

/** A machine of a {@link NetworkLab}. */
export interface LabHost {
  readonly name: string;
  /** IPv4. */
  readonly address: string;
  /** The prefix that runs a command on this host. */
  readonly enter: readonly string[];
}

/** The delay of packets to a slow host: more than a round, less than an election timeout. */
const delayMs = 200;
/**
 * Less bandwidth than a busy triad needs, so that packets queue. Packets that wait longer than `latency` are dropped.
 */
const lowBandwidth = ['rate', '256kbit', 'burst', '8kb', 'latency', '2s'];

/** The prefix of all namespaces. It is followed by the id of the process that made them. */
const namePrefix = 'lic-lab-';

/**
 * A private network of simulated machines. Each is a network namespace with one interface, and a router between them
 * silently drops packets as the test demands. A lab is isolated from this machine's network and from other labs.
 *
 * Disposing of a lab kills its processes and removes it, as does the exit of this process. If this process is killed,
 * the next lab removes the leftovers.
 */
export class NetworkLab implements Disposable {
  readonly #router: string;
  readonly #hosts = new Map<string, LabHost>();
  readonly #namespaces: string[] = [];
  /** Pairs of addresses between which packets are dropped, one way. */
  readonly #cuts = new Set<string>();
  /** The router's slowed interfaces. */
  readonly #slowed = new Set<string>();
  readonly #remove = (): void => removeNamespaces(this.#namespaces);

  constructor(names: readonly string[]) {
    removeNamespaces(abandoned());
    labs++;
    process.once('exit', this.#remove);
    this.#router = this.#addNamespace('router');
    // The setting is per namespace, so a process inside it must write it.
    execFileSync('ip', ['netns', 'exec', this.#router, 'tee', '/proc/sys/net/ipv4/ip_forward'], {
      input: '1',
      stdio: 'pipe',
    });
    for (const [at, name] of names.entries()) this.#addHost(name, at + 1);
  }

  host(name: string): LabHost {
    const host = this.#hosts.get(name);
    if (host === undefined) throw new Error(`there is no host ${name}`);
    return host;
  }

  /** Drops packets between `hosts` and `others`, in both directions. */
  partition(hosts: readonly string[], others: readonly string[]): void {
    for (const host of hosts)
      for (const other of others) {
        this.cut(host, other);
        this.cut(other, host);
      }
  }

  /** Drops packets from one host to the other, in this direction only. */
  cut(from: string, to: string): void {
    const way = ['from', this.host(from).address, 'to', this.host(to).address];
    if (this.#cuts.has(way.join(' '))) return;
    ip('-n', this.#router, 'rule', 'add', 'blackhole', ...way);
    this.#cuts.add(way.join(' '));
  }

  /** Delays packets to this host by {@link delayMs}. If the kernel lacks netem, limits the bandwidth instead. */
  slow(name: string): void {
    const port = this.#portOf(this.host(name));
    if (this.#slowed.has(port)) return;
    const qdisc = ['-n', this.#router, 'qdisc', 'add', 'dev', port, 'root'];
    const late = spawnSync('tc', [...qdisc, 'netem', 'delay', `${delayMs}ms`]);
    if (late.status !== 0) execFileSync('tc', [...qdisc, 'tbf', ...lowBandwidth], { stdio: 'pipe' });
    this.#slowed.add(port);
  }

  /** Sets the MTU of the router's ports, which silently drop larger packets from the hosts. */
  setRouterMtu(bytes: number): void {
    for (const host of this.#hosts.values())
      ip('-n', this.#router, 'link', 'set', this.#portOf(host), 'mtu', String(bytes));
  }

  /** Removes all cuts and delays. */
  heal(): void {
    for (const way of this.#cuts) ip('-n', this.#router, 'rule', 'del', 'blackhole', ...way.split(' '));
    this.#cuts.clear();
    for (const port of this.#slowed)
      execFileSync('tc', ['-n', this.#router, 'qdisc', 'del', 'dev', port, 'root'], { stdio: 'pipe' });
    this.#slowed.clear();
  }

  [Symbol.dispose](): void {
    process.off('exit', this.#remove);
    this.#remove();
  }

  #addHost(name: string, number: number): void {
    const namespace = this.#addNamespace(name);
    const [address, gateway, port] = [`10.77.${number}.2`, `10.77.${number}.1`, `port${number}`];
    ip('-n', namespace, 'link', 'add', 'eth0', 'type', 'veth', 'peer', 'name', port, 'netns', this.#router);
    ip('-n', this.#router, 'address', 'add', `${gateway}/24`, 'dev', port);
    ip('-n', this.#router, 'link', 'set', port, 'up');
    ip('-n', namespace, 'address', 'add', `${address}/24`, 'dev', 'eth0');
    for (const device of ['lo', 'eth0']) ip('-n', namespace, 'link', 'set', device, 'up');
    ip('-n', namespace, 'route', 'add', 'default', 'via', gateway);
    // Linux divides CPU time by session. Without their own session, servers would starve on a busy machine.
    this.#hosts.set(name, { name, address, enter: ['ip', 'netns', 'exec', namespace, 'setsid'] });
  }

  /** The router's end of the link to this host. */
  #portOf({ address }: LabHost): string {
    return `port${address.split('.')[2]}`;
  }

  #addNamespace(name: string): string {
    const namespace = `${namePrefix}${process.pid}-${labs}-${name}`;
    ip('netns', 'add', namespace);
    this.#namespaces.push(namespace);
    return namespace;
  }
}

/** How many labs this process has made. */
let labs = 0;

function ip(...args: readonly string[]): string {
  return execFileSync('ip', args, { encoding: 'utf8', stdio: 'pipe' });
}

/** Namespaces of labs whose process is gone. */
function abandoned(): string[] {
  const names = ip('netns', 'list')
    .split('\n')
    .flatMap((line) => line.split(' ')[0] ?? []);
  return names.filter((name) => {
    const owner = name.startsWith(namePrefix) ? Number.parseInt(name.slice(namePrefix.length), 10) : Number.NaN;
    return !Number.isNaN(owner) && !isAlive(owner);
  });
}

/** Kills the processes in the namespaces, and removes the namespaces. */
function removeNamespaces(names: readonly string[]): void {
  for (const name of names) {
    const pids = spawnSync('ip', ['netns', 'pids', name], { encoding: 'utf8' }).stdout.split('\n').filter(Boolean);
    for (const pid of pids) spawnSync('kill', ['-KILL', pid]);
    spawnSync('ip', ['netns', 'del', name]);
  }
}
