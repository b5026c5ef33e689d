import { randomBytes } from 'node:crypto';
import { chmod, cp, mkdir, writeFile } from 'node:fs/promises';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { quoted } from '@lic/common/src/system/shell-words.ts';
import { inTool } from '@lic/support/cache';
import { licCommand } from '@lic/support/lic-process';
import type { TemporaryDirectory } from '@lic/support/temporary-directory';

/** A vendor's running servers on this machine's loopback, and Slurm's totals for its features. */
export interface SlurmVendor {
  readonly servers: readonly string[];
  readonly vendorKey: string;
  /** The secret of a viewer, for the loop. */
  readonly secret?: string;
  readonly totals: Readonly<Record<string, number>>;
}

export type SlurmVendors = Readonly<Record<string, SlurmVendor>>;

/** How a cluster differs from the simplest one. */
export interface SlurmSite {
  /** `slurmdbd` has the licenses and enforces associations, and the controller and the loop don't run as root. */
  readonly hasAccounting?: boolean;
  /** It runs the Slurm in {@link newestSlurm}. */
  readonly isNewest?: boolean;
  /** The hooks are the commands of `lic slurm`, as in the manual of 0.3.0, and not the shipped scripts. */
  readonly hasCommandHooks?: boolean;
}

/** Debian has the daemons in /usr/sbin. */
export const path = `${process.env.PATH}:/usr/sbin`;
export const lic = licCommand.map(quoted).join(' ');
/** What tooling/ci/debian-programs.mjs unpacks. */
export const newestSlurm = inTool('slurm', 'usr');
/** A shell command for a private mount namespace. */
export const mountNewest = `mount -t overlay -o lowerdir=${quoted(newestSlurm)}:/usr overlay /usr`;
export const slurmUser = ({ hasAccounting }: SlurmSite): string => (hasAccounting ? 'slurm' : 'root');

/** How long a requeued job waits. It is also the time in which a node must start a job. */
const requeueSeconds = 10;

/** Writes the configuration of Slurm, MUNGE and `lic slurm`, and the hooks. */
export async function writeSite(files: TemporaryDirectory, vendors: SlurmVendors, site: SlurmSite): Promise<void> {
  await chmod(files.path, 0o755);
  for (const name of ['state', 'spool/n1', 'spool/n2', 'bin', 'shared'])
    await mkdir(files.at(name), { recursive: true });
  await chmod(files.at('shared'), 0o1777);
  await writeFile(files.at('munge.key'), randomBytes(128), { mode: 0o600 });
  // Without visible cgroups, slurmd does not start with the default plug-in.
  await writeFile(files.at('cgroup.conf'), `CgroupPlugin=${site.isNewest ? 'disabled' : 'cgroup/v1'}\n`);
  await writeFile(files.at('slurm.conf'), slurmConf(files.path, vendors, site));
  await writeFile(files.at('slurmdbd.conf'), slurmdbdConf(files.path), { mode: 0o600 });
  for (const [name, { secret }] of Object.entries(vendors))
    if (secret) await writeFile(files.at(`${name}.secret`), secret);
  const access = Object.entries(vendors).map(([name, { servers, vendorKey, secret }]) => [
    name,
    { servers, vendorKey, tokenFile: secret && `${name}.secret` },
  ]);
  const config = { directory: 'state/lic', interval: '1s', wait: '5m', vendors: Object.fromEntries(access) };
  await writeFile(files.at('slurm.yaml'), JSON.stringify(config));
  // Other users than root can't read the tests' own copy.
  for (const name of ['bin', 'dist/command'])
    await cp(join(licCommand[1], '../..', name), files.at('lic', name), { recursive: true });
  await writeHooks(files, site);
}

/** The shell commands that start the daemons. */
export function startScript(directory: string, vendors: SlurmVendors, site: SlurmSite): string {
  const accounting = [
    'chown slurm state slurmdbd.conf',
    'mariadb-install-db --no-defaults --datadir=$PWD/db --user=root --skip-test-db --force',
    'mariadbd --no-defaults --datadir=$PWD/db --user=root --socket=$PWD/db.sock --bind-address=127.0.0.1 --port=1306 --skip-grant-tables &',
    'until test -S db.sock; do sleep 0.1; done',
    '/usr/sbin/slurmdbd -D &',
    'until sacctmgr show cluster >/dev/null 2>&1; do sleep 0.2; done',
    'sacctmgr -i add cluster test; sacctmgr -i add account lab; sacctmgr -i add user daemon account=lab',
    ...licensesOf(vendors).map(
      ({ feature, vendor, total }) =>
        `sacctmgr -i add resource name=${feature} server=${vendor} count=${total} type=license cluster=test percentallowed=100`,
    ),
  ];
  return [
    `cd ${quoted(directory)}; export PATH=${quoted(path)} SLURM_CONF=$PWD/slurm.conf`,
    ...(site.isNewest ? [mountNewest] : []),
    'munged -F --force --key-file=$PWD/munge.key --socket=$PWD/munge.sock --pid-file=$PWD/munge.pid --seed-file=$PWD/munge.seed &',
    'until test -S munge.sock; do sleep 0.05; done',
    ...(site.hasAccounting ? accounting : []),
    'slurmctld -D & slurmd -D -N n1 & slurmd -D -N n2 & true',
  ].join('\n');
}

async function writeHooks(files: TemporaryDirectory, { hasCommandHooks }: SlurmSite): Promise<void> {
  const script = (name: string, ...lines: readonly string[]) =>
    writeFile(files.at(name), ['#!/bin/sh', ...lines, ''].join('\n'), { mode: 0o755 });
  const environment = `export PATH=${files.at('bin')}:${quoted(path)} SLURM_CONF=${files.at('slurm.conf')}`;
  // Tests control the hooks through files: see SlurmCluster.
  await script('prolog', `while [ -e ${files.at('gate')} ]; do /bin/sleep 0.1; done`, `exec ${files.at('lic-prolog')}`);
  await script('epilog', `[ -e ${files.at('no-epilog')} ] || exec ${files.at('lic-epilog')}`);
  await script('bin/squeue', `echo "$*" >>${files.at('shared')}/squeue-$(id -u)`, 'exec /usr/bin/squeue "$@"');
  if (hasCommandHooks) {
    const [withConfig, withMunge] = [`-c ${files.at('slurm.yaml')}`, `--munge-socket ${files.at('munge.sock')}`];
    const hooks = { prolog: `${withConfig} ${withMunge}`, 'task-prolog': withMunge, epilog: withConfig };
    for (const [hook, options] of Object.entries(hooks))
      await script(
        `lic-${hook}`,
        environment,
        `exec ${quoted(process.execPath)} ${files.at('lic/bin/lic.js')} slurm ${hook} ${options}`,
      );
  } else {
    await cp(fileURLToPath(new URL('../../../../apps/server/slurm', import.meta.url)), files.path, { recursive: true });
    const settings = { directory: 'state/lic', munge_socket: 'munge.sock', cache_directory: 'shared' };
    await script(
      'lic-hooks.conf',
      environment,
      ...Object.entries(settings).map(([key, name]) => `${key}=${files.at(name)}`),
    );
  }
}

function licensesOf(vendors: SlurmVendors) {
  return Object.entries(vendors).flatMap(([vendor, { totals }]) =>
    Object.entries(totals).map(([feature, total]) => ({ vendor, feature, total })),
  );
}

function slurmdbdConf(directory: string): string {
  return `AuthInfo=socket=${directory}/munge.sock
DbdHost=localhost
DbdPort=1820
SlurmUser=slurm
PidFile=${directory}/state/slurmdbd.pid
StorageType=accounting_storage/mysql
StorageHost=127.0.0.1
StoragePort=1306
StorageUser=slurm
`;
}

function slurmConf(directory: string, vendors: SlurmVendors, site: SlurmSite): string {
  const [host] = hostname().split('.');
  const licenses = licensesOf(vendors).map(({ feature, vendor, total }) => `${feature}@${vendor}:${total}`);
  const accounting = `AccountingStorageType=accounting_storage/slurmdbd
AccountingStorageHost=127.0.0.1
AccountingStoragePort=1820
AccountingStoragePass=${directory}/munge.sock
AccountingStorageEnforce=associations,limits
`;
  // The ports are below those that tests choose for their servers.
  return `ClusterName=test
SlurmctldHost=${host}(127.0.0.1)
SlurmctldPort=1817
SlurmUser=${slurmUser(site)}
AuthInfo=socket=${directory}/munge.sock,cred_expire=${requeueSeconds}
StateSaveLocation=${directory}/state
SlurmdSpoolDir=${directory}/spool/%n
SlurmctldPidFile=${directory}/state/slurmctld.pid
SlurmdPidFile=${directory}/%n.pid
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
TaskProlog=${directory}/lic-task-prolog
Licenses=${[...(site.hasAccounting ? [] : licenses), 'disk@elsewhere:1'].join()}
NodeName=n1 NodeHostname=${host} NodeAddr=127.0.0.1 Port=1818 CPUs=256
NodeName=n2 NodeHostname=n2 NodeAddr=127.0.0.1 Port=1819 CPUs=256
PartitionName=all Nodes=n1,n2 Default=YES State=UP
${site.hasAccounting ? accounting : ''}`;
}
