import { randomBytes } from 'node:crypto';
import { chmod, mkdir, readFile, writeFile } from 'node:fs/promises';
import { hostname } from 'node:os';
import { execFileAsync, spawnSync } from '@lic/support/children';
import { licCommand, RunningProcess } from '@lic/support/lic-process';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { until } from '@lic/support/waiting';
import { quoted } from '../../src/system/shell-words.ts';
import { NetworkNamespace } from './network-namespace.ts';

/** Debian has the daemons in /usr/sbin. */
const path = `${process.env.PATH}:/usr/sbin`;
const probe = 'command -v slurmctld slurmd munged sbatch && slurmd -V && munged -V && unshare --net --pid --fork true';

/** The suffix for the title of a test that this machine can't run; otherwise empty. */
export const needsSlurm =
  spawnSync('sh', ['-c', probe], { env: { PATH: path } }).status === 0 ? '' : ' (needs Slurm, MUNGE and root)';

/** A vendor's running servers on this machine's loopback, and Slurm's totals for its features. */
export interface SlurmVendor {
  readonly servers: readonly string[];
  readonly vendorKey: string;
  readonly totals: Readonly<Record<string, number>>;
}

const lic = licCommand.map(quoted).join(' ');

/** A controller and one node of Slurm with the hooks and the loop of `lic slurm`, in a network namespace. */
export class SlurmCluster implements AsyncDisposable {
  readonly files: TemporaryDirectory;
  readonly #vendors: Readonly<Record<string, SlurmVendor>>;
  #namespace: NetworkNamespace | undefined;
  #loop: RunningProcess | undefined;

  private constructor(files: TemporaryDirectory, vendors: Readonly<Record<string, SlurmVendor>>) {
    this.files = files;
    this.#vendors = vendors;
  }

  /** Slurm's licenses are named `FEATURE@VENDOR`. */
  static async start(vendors: Readonly<Record<string, SlurmVendor>>): Promise<SlurmCluster> {
    const cluster = new SlurmCluster(await TemporaryDirectory.make(), vendors);
    try {
      await cluster.#configure();
      await cluster.#startDaemons();
      await cluster.startLoop();
      await cluster.until('the node is idle', async () => (await cluster.run('sinfo', '-ho', '%T')) === 'idle');
      return cluster;
    } catch (error) {
      await cluster[Symbol.asyncDispose]();
      throw error;
    }
  }

  /** The newest process of `lic slurm loop`. */
  get loop(): RunningProcess {
    return this.#loop!;
  }

  async startLoop(): Promise<void> {
    this.#loop = new RunningProcess(...this.#inside(...licCommand, 'slurm', 'loop', '-c', this.files.at('slurm.yaml')));
    await this.#loop.line('booking the licenses');
  }

  /** Runs a command beside the controller, and returns its output. Rejects if it fails. */
  async run(...command: readonly string[]): Promise<string> {
    const [program, ...args] = this.#inside(...command);
    return (await execFileAsync(program, args, { cwd: this.files.path })).stdout.trim();
  }

  /** The shell words of `lic run` under seats of one vendor. The program's words follow them. */
  licRun(vendor: string, feature: string, count: number): string {
    const { servers, vendorKey } = this.#vendors[vendor]!;
    return `${lic} run --servers ${servers.join()} --vendor-key ${quoted(vendorKey)} --feature ${feature} --count ${count} --`;
  }

  /** Submits a shell script as a batch job. Returns its id. */
  submit(licenses: string, script: string, ...options: readonly string[]): Promise<string> {
    return this.run('sbatch', '--parsable', `--licenses=${licenses}`, '--output=%j.out', ...options, '--wrap', script);
  }

  /** The state of each job, also of those that have ended, such as `PENDING` or `COMPLETED`. */
  async states(...jobs: readonly string[]): Promise<readonly string[]> {
    return (await this.run('squeue', '-h', '--states=all', `--jobs=${jobs.join()}`, '--format=%T')).split('\n');
  }

  /** What a job has printed so far. */
  output(job: string): Promise<string> {
    return readFile(this.files.at(`${job}.out`), 'utf8').catch(() => '');
  }

  /** Like `until`, with the logs of the daemons and the loop in its error. */
  until<Value>(what: string, probe: () => Promise<Value | undefined | false>, boundMs = 120_000): Promise<Value> {
    const seen = () => [this.#namespace?.init.lines.slice(-20), this.#loop?.lines.slice(-20)];
    return until(what, probe, { boundMs, seen });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const part of [this.#loop, this.#namespace, this.files]) await part?.[Symbol.asyncDispose]();
  }

  #inside(...command: readonly string[]): readonly [string, ...string[]] {
    return [...this.#namespace!.enter, 'env', `PATH=${path}`, `SLURM_CONF=${this.files.at('slurm.conf')}`, ...command];
  }

  async #startDaemons(): Promise<void> {
    const ports = Object.values(this.#vendors).flatMap(({ servers }) =>
      servers.map((one) => Number(new URL(one).port)),
    );
    const script = [
      `cd ${quoted(this.files.path)}; export PATH=${quoted(path)} SLURM_CONF=$PWD/slurm.conf`,
      'munged -F --force --key-file=$PWD/munge.key --socket=$PWD/munge.sock --pid-file=$PWD/munge.pid --seed-file=$PWD/munge.seed &',
      'until test -S munge.sock; do sleep 0.05; done',
      'slurmctld -D & slurmd -D -N n1 & true',
    ];
    this.#namespace = await NetworkNamespace.start(this.files, ports, script.join('\n'));
  }

  async #configure(): Promise<void> {
    const { files } = this;
    await chmod(files.path, 0o755);
    for (const name of ['state', 'spool']) await mkdir(files.at(name));
    await writeFile(files.at('munge.key'), randomBytes(128), { mode: 0o600 });
    // Without visible cgroups, slurmd does not start with the default plug-in.
    await writeFile(files.at('cgroup.conf'), 'CgroupPlugin=cgroup/v1\n');
    await writeFile(files.at('slurm.conf'), this.#slurmConf());
    const vendors = Object.entries(this.#vendors).map(([name, { servers, vendorKey }]) => [
      name,
      { servers, vendorKey },
    ]);
    const config = { directory: 'bookings', interval: '1s', wait: '2m', vendors: Object.fromEntries(vendors) };
    await writeFile(files.at('slurm.yaml'), JSON.stringify(config));
    const [withConfig, withMunge] = [`-c ${files.at('slurm.yaml')}`, `--munge-socket ${files.at('munge.sock')}`];
    const hooks = { prolog: `${withConfig} ${withMunge}`, 'task-prolog': withMunge, epilog: withConfig };
    const environment = `export PATH=${quoted(path)} SLURM_CONF=${files.at('slurm.conf')}`;
    for (const [hook, options] of Object.entries(hooks))
      await writeFile(files.at(hook), `#!/bin/sh\n${environment}\nexec ${lic} slurm ${hook} ${options}\n`, {
        mode: 0o755,
      });
  }

  #slurmConf(): string {
    const { path: directory } = this.files;
    const [host] = hostname().split('.');
    const licenses = Object.entries(this.#vendors).flatMap(([vendor, { totals }]) =>
      Object.entries(totals).map(([feature, total]) => `${feature}@${vendor}:${total}`),
    );
    // The ports are below those that tests choose for their servers.
    return `ClusterName=test
SlurmctldHost=${host}(127.0.0.1)
SlurmctldPort=817
SlurmdPort=818
SlurmUser=root
AuthInfo=socket=${directory}/munge.sock,cred_expire=10
StateSaveLocation=${directory}/state
SlurmdSpoolDir=${directory}/spool
SlurmctldPidFile=${directory}/slurmctld.pid
SlurmdPidFile=${directory}/slurmd.pid
ProctrackType=proctrack/linuxproc
TaskPlugin=task/none
JobAcctGatherType=jobacct_gather/none
MpiDefault=none
MailProg=/bin/true
MessageTimeout=60
BatchStartTimeout=60
SelectType=select/cons_tres
SelectTypeParameters=CR_CPU
SlurmdParameters=config_overrides
ReturnToService=2
SchedulerParameters=sched_interval=1,bf_interval=1,batch_sched_delay=0
PrologSlurmctld=${directory}/prolog
EpilogSlurmctld=${directory}/epilog
TaskProlog=${directory}/task-prolog
Licenses=${licenses.join()}
NodeName=n1 NodeHostname=${host} NodeAddr=127.0.0.1 CPUs=16
PartitionName=all Nodes=n1 Default=YES State=UP
`;
  }
}
