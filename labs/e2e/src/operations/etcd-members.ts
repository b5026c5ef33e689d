import { asDaemon } from '@lic/support/daemon';
import { freeBasePort } from '@lic/support/free-ports';
import { RunningProcess } from '@lic/support/lic-process';
import { sh } from '@lic/support/shell';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { until } from '@lic/support/waiting';

interface Member {
  readonly name: string;
  readonly clientUrl: string;
  readonly peerUrl: string;
}

/** An etcd cluster on loopback, which is managed with etcd's own commands. */
export class EtcdMembers implements AsyncDisposable {
  readonly #directory: TemporaryDirectory;
  readonly #basePort: number;
  readonly #members: Member[] = [];
  #processes: RunningProcess[] = [];

  private constructor(directory: TemporaryDirectory, basePort: number) {
    this.#directory = directory;
    this.#basePort = basePort;
  }

  /** Starts a cluster with one member. */
  static async start(): Promise<EtcdMembers> {
    const cluster = new EtcdMembers(await TemporaryDirectory.make(), await freeBasePort());
    const first = cluster.#nextMember();
    cluster.#members.push(first);
    cluster.#launch(first);
    return cluster;
  }

  get endpoints(): readonly string[] {
    return this.#members.map(({ clientUrl }) => clientUrl);
  }

  /** Runs a command line in the cluster's directory. `etcdctl` connects to the first member. */
  sh(line: string): Promise<string> {
    return sh(`export ETCDCTL_API=3 ETCDCTL_ENDPOINTS=${this.endpoints[0]}; ${line}`, this.#directory.path);
  }

  /** `add`: the command line that registers the member. etcd rejects it until all members have been up for a while. */
  async grow(add: string): Promise<void> {
    const member = this.#nextMember();
    await until('etcd accepts a member', () => this.sh(`${add} ${member.name} --peer-urls=${member.peerUrl}`));
    this.#members.push(member);
    this.#launch(member, '--initial-cluster-state=existing');
  }

  async kill(): Promise<void> {
    await Promise.all(this.#processes.map((each) => each[Symbol.asyncDispose]()));
    this.#processes = [];
  }

  /** Replaces the data of all members, and starts them. `restore`: the command line without a member's own options. */
  async restore(restore: string): Promise<void> {
    await this.kill();
    for (const member of this.#members)
      await this.sh(`rm -r ${member.name}; ${restore} ${this.#optionsOf(member).join(' ')}`);
    for (const member of this.#members) this.#launch(member);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.kill();
    await this.#directory[Symbol.asyncDispose]();
  }

  #nextMember(): Member {
    const count = this.#members.length;
    const port = this.#basePort + 10 * count;
    return { name: `etcd${count + 1}`, clientUrl: `http://127.0.0.1:${port}`, peerUrl: `http://127.0.0.1:${port + 1}` };
  }

  /** The options that a start and a restore have in common. */
  #optionsOf({ name, peerUrl }: Member): readonly string[] {
    return [
      `--name=${name}`,
      `--data-dir=${this.#directory.at(name)}`,
      `--initial-cluster=${this.#members.map((each) => `${each.name}=${each.peerUrl}`).join()}`,
      `--initial-advertise-peer-urls=${peerUrl}`,
    ];
  }

  #launch(member: Member, ...more: readonly string[]): void {
    const urls = [
      `--listen-client-urls=${member.clientUrl}`,
      `--advertise-client-urls=${member.clientUrl}`,
      `--listen-peer-urls=${member.peerUrl}`,
    ];
    this.#processes.push(new RunningProcess(...asDaemon(['etcd', ...this.#optionsOf(member), ...urls, ...more])));
  }
}
