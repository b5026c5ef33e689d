import { readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { quoted } from '@lic/common/src/system/shell-words.ts';
import { execFileAsync, spawnSync } from '@lic/support/children';
import { asDaemon } from '@lic/support/daemon';
import { RunningProcess } from '@lic/support/lic-process';
import { NetworkNamespace } from '@lic/support/network-namespace';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { until } from '@lic/support/waiting';
import {
  lic,
  mountNewest,
  path,
  type SlurmSite,
  type SlurmVendors,
  slurmUser,
  startScript,
  writeSite,
} from './slurm-site.ts';

const probe = 'command -v slurmctld slurmd munged sbatch && slurmd -V && munged -V && unshare --net --pid --fork true';

/** The suffix for the title of a test that this machine can't run; otherwise empty. */
export const needsSlurm =
  spawnSync('sh', ['-c', probe], { env: { PATH: path } }).status === 0 ? '' : ' (needs Slurm, MUNGE and root)';

/** Runs a command as another user. It ends with this process. */
export const asUser = (user: string, ...command: readonly string[]): readonly string[] => [
  'setpriv',
  `--reuid=${user}`,
  `--regid=${user}`,
  '--clear-groups',
  ...asDaemon(command),
];

/** A controller and two nodes of Slurm with the hooks and the loop of `lic slurm`, in a network namespace. */
export class SlurmCluster implements AsyncDisposable {
  readonly files: TemporaryDirectory;
  readonly #vendors: SlurmVendors;
  readonly #site: SlurmSite;
  #namespace: NetworkNamespace | undefined;
  #loop: RunningProcess | undefined;

  private constructor(files: TemporaryDirectory, vendors: SlurmVendors, site: SlurmSite) {
    this.#site = site;
    this.files = files;
    this.#vendors = vendors;
  }

  /** Slurm's licenses are named `FEATURE@VENDOR`. */
  static async start(vendors: SlurmVendors, site: SlurmSite = {}): Promise<SlurmCluster> {
    const cluster = new SlurmCluster(await TemporaryDirectory.make(), vendors, site);
    try {
      await writeSite(cluster.files, vendors, site);
      await cluster.#startDaemons();
      await cluster.startLoop();
      await cluster.until('the nodes are idle', async () => (await cluster.run('sinfo', '-ho', '%T')) === 'idle');
      return cluster;
    } catch (error) {
      await cluster[Symbol.asyncDispose]();
      throw error;
    }
  }

  get isNewest(): boolean {
    return this.#site.isNewest === true;
  }

  /** The arguments of `sbatch` for two components. The second has the licenses, unless Slurm no longer allows that. */
  components(licenses: string): readonly string[] {
    const wanted = ['-L', licenses];
    return ['--nodelist=n1', ...(this.isNewest ? [...wanted, ':'] : [':', ...wanted]), '--nodelist=n2'];
  }

  /** The newest process of `lic slurm loop`. */
  get loop(): RunningProcess {
    return this.#loop!;
  }

  async startLoop(): Promise<void> {
    const loop = [
      process.execPath,
      this.files.at('lic/bin/lic.js'),
      'slurm',
      'loop',
      '-c',
      this.files.at('slurm.yaml'),
    ];
    this.#loop = new RunningProcess(...this.#inside(...asUser(slurmUser(this.#site), ...loop)));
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
    return this.run(
      'sbatch',
      '--parsable',
      ...(licenses === '' ? [] : [`--licenses=${licenses}`]),
      '--output=shared/%j.out',
      ...options,
      '--wrap',
      script,
    );
  }

  /** The state of each job, also of those that have ended, such as `PENDING` or `COMPLETED`. */
  async states(...jobs: readonly string[]): Promise<readonly string[]> {
    return (await this.run('squeue', '-h', '--states=all', `--jobs=${jobs.join()}`, '--format=%T')).split('\n');
  }

  /** Waits until a job, or each of its tasks or components, is in this state. */
  async untilIn(job: string, state: string): Promise<void> {
    await this.until(`job ${job} is ${state}`, async () => (await this.states(job)).every((one) => one === state));
  }

  /** One column of `squeue` for a job, or for each of its tasks. */
  async column(job: string, name: string): Promise<readonly string[]> {
    return (await this.run('squeue', '-hr', '--states=all', `--jobs=${job}`, `--Format=${name}:`)).split('\n');
  }

  /** Waits until the loop's reservation has this many seats of a license. */
  async untilReserved(license: string, seats: number): Promise<void> {
    const pattern = new RegExp(`ReservationName=lic_${license} .*Licenses=${license}:(\\d+)`);
    await this.until(`${seats} of ${license} are reserved`, async () => {
      const [, reserved = 0] = pattern.exec(await this.run('scontrol', '--oneliner', 'show', 'reservations')) ?? [];
      return Number(reserved) === seats;
    });
  }

  /** Submits a job, and calls `meanwhile` after Slurm has started it and before its prolog books. Returns its id. */
  async beforeProlog(submit: () => Promise<string>, meanwhile: () => Promise<unknown>): Promise<string> {
    await writeFile(this.files.at('gate'), '');
    const job = await submit();
    await this.untilIn(job, 'CONFIGURING');
    await meanwhile();
    await rm(this.files.at('gate'));
    return job;
  }

  /** Until the next reset. */
  async disableEpilog(): Promise<void> {
    await writeFile(this.files.at('no-epilog'), '');
  }

  /** How often hooks that run as root have called `squeue` for a job. */
  async lookUps(job: string): Promise<number> {
    const calls = await readFile(this.files.at('shared', 'squeue-0'), 'utf8').catch(() => '');
    return calls.split(`--jobs=${job} `).length - 1;
  }

  /** Ends all jobs, and undoes what a test has done to the hooks and the loop. */
  async reset(): Promise<void> {
    for (const name of ['gate', 'no-epilog']) await rm(this.files.at(name), { force: true });
    if (!this.loop.isRunning) await this.startLoop();
    await this.until('no job is left', async () => {
      await this.run('scancel', '--partition=all');
      return (await this.run('squeue', '-h')) === '';
    });
    await this.until('no run is left', async () =>
      (await readdir(this.files.at('state/lic'))).every((name) => !/(job|request|answer)$/.test(name)),
    );
  }

  /** What a job has printed so far. */
  output(job: string): Promise<string> {
    return readFile(this.files.at('shared', `${job}.out`), 'utf8').catch(() => '');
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
    const newest = this.#site.isNewest ? ['unshare', '--mount', 'sh', '-c', `${mountNewest} && exec "$@"`, 'sh'] : [];
    return [
      ...this.#namespace!.enter,
      ...newest,
      'env',
      `PATH=${path}`,
      `SLURM_CONF=${this.files.at('slurm.conf')}`,
      ...command,
    ];
  }

  async #startDaemons(): Promise<void> {
    const ports = Object.values(this.#vendors).flatMap(({ servers }) =>
      servers.map((one) => Number(new URL(one).port)),
    );
    const script = startScript(this.files.path, this.#vendors, this.#site);
    this.#namespace = await NetworkNamespace.start(this.files, ports, script);
  }
}
