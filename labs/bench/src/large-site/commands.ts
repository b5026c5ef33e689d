import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { lic } from '@lic/support/lic-process';
import { childrenCpuMs } from '@lic/support/process-usage';
import * as fixtures from './fixtures.ts';
import type { Item, JobSize, Outcome } from './item.ts';
import type { RunningSite } from './running-site.ts';
import { groupName, special } from './site-terms.ts';

interface CommandOptions extends Pick<Item, 'movesLeader' | 'cleanUp'> {
  /** Gives the value of the word in capitals, or only prepares the site. */
  readonly given?: (site: RunningSite) => unknown;
  /** The command runs until it is stopped, and is ready when it has printed this. */
  readonly readyAt?: RegExp;
  /** On a healthy triad, the command ends with this error. */
  readonly refusal?: RegExp;
}

/** A command line. It runs in the site's directory. */
export interface CommandItem extends Item {
  readonly line: string;
}

const { user, host } = fixtures.someone;
const { popular, scarce, named, metered } = special;
const keptChars = 2_000;

async function runCommand(
  args: readonly string[],
  site: RunningSite,
  { readyAt, refusal, signal }: CommandOptions & { readonly signal: AbortSignal },
): Promise<Outcome> {
  const beforeMs = childrenCpuMs();
  const env = { ...process.env, LIC_BORROWS: site.at('borrows'), NO_COLOR: '1' };
  const child = spawn(process.execPath, [lic, ...args], {
    cwd: site.directory,
    env,
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  signal.addEventListener('abort', () => child.kill('SIGKILL'));
  let bytes = 0;
  const printed = { stdout: '', stderr: '' };
  for (const name of ['stdout', 'stderr'] as const)
    child[name].on('data', (chunk: Buffer) => {
      bytes += chunk.length;
      if (printed[name].length < keptChars) printed[name] += chunk.toString('utf8', 0, keptChars);
      if (!child.killed && readyAt?.test(printed[name])) child.kill('SIGINT');
    });
  const [code] = await once(child, 'close');
  const text = printed.stderr + printed.stdout;
  const succeeded = (readyAt ?? refusal)?.test(text) ?? code === 0;
  return { bytes, callerCpuMs: childrenCpuMs() - beforeMs, ...(!succeeded && { failure: `exit ${code}: ${text}` }) };
}

/** A command that needs no servers. */
function local(line: string, job: JobSize, options: CommandOptions = {}): CommandItem {
  return {
    ...options,
    kind: 'command',
    name: `lic ${line.replace(' --dir .', '')}`,
    line,
    job,
    async prepare(site) {
      const value = await options.given?.(site);
      const args = line.split(' ').map((word) => (/^[A-Z]+$/.test(word) ? String(value) : word));
      return (signal) => runCommand(args, site, { ...options, signal });
    },
  };
}

const remote = (line: string, job: JobSize, options?: CommandOptions): CommandItem =>
  local(line.replace(/ -- |$/, ' --dir .$&'), job, options);

const withoutDirectory = { refusal: /`directory` setting is missing|No directory service/ };

const writePolicy = async (site: RunningSite): Promise<void> =>
  writeFile(site.at('changed.yaml'), await fixtures.changedPolicy(site));

/** The commands that only read. */
export const readingCommands: readonly CommandItem[] = [
  remote('status', 'growing'),
  remote('status --json', 'growing'),
  remote(`status --find ${host}`, 'growing'),
  remote('status --all', 'growing'),
  remote('lmstat -a', 'growing'),
  remote('lmstat -i', 'growing'),
  remote(`lmstat -f ${scarce}`, 'growing'),
  remote('license list', 'growing'),
  remote('license get', 'growing'),
  remote('name', 'growing'),
  remote('admin list', 'fixed'),
  remote('policy show', 'growing'),
  remote('policy check changed.yaml', 'growing', { given: writePolicy }),
  remote(`policy explain ${user} ${popular}`, 'fixed'),
  remote(`explain ${popular} --user ${user}`, 'fixed'),
  remote('directory show', 'growing', withoutDirectory),
  remote('time', 'fixed'),
  remote('console --no-open', 'fixed', { readyAt: /http:\/\/127/ }),
  remote('recover primary', 'growing', { refusal: /REFUSED|--yes/ }),
  remote('repair secondary-1', 'fixed', { refusal: /REPAIR_NOT_NEEDED/ }),
  remote('form', 'fixed', { refusal: /FORM_NOT_NEEDED/ }),
  local('serve --check -c primary/config.yaml', 'growing'),
  local('inspect license.json --key vendor/vendor.pub', 'growing'),
  local('sign terms.json -k vendor/vendor.key -o signed.json', 'growing'),
  local('import flexnet flexnet.lic', 'growing'),
  local('import flexnet-options flexnet.opt', 'growing'),
];

/** The commands that read the usage record. */
export const reportCommands: readonly CommandItem[] = [
  remote('report', 'growing'),
  remote('report --per day --from DAY', 'growing', { given: fixtures.sixWeeksAgo }),
  remote(`report --feature ${popular}`, 'growing'),
  remote(`report --user ${user}`, 'growing'),
  remote(`report --group ${groupName(1)}`, 'growing'),
  remote('report --csv users', 'growing'),
  remote('report --json', 'growing'),
  remote('report --acts', 'growing'),
  remote(`report curve ${popular} --from DAY`, 'growing', { given: fixtures.firstDay }),
  remote(`report estimate ${scarce}`, 'growing'),
  remote('report verify', 'growing'),
  remote('report export --format csv', 'growing'),
  remote('statement --month MONTH', 'growing', { given: fixtures.pastMonth }),
  remote('backup site.backup', 'growing'),
  local('restore site.backup --check', 'growing'),
];

/** The commands that change something. */
export const changingCommands: readonly CommandItem[] = [
  remote(`checkout ${popular} --json`, 'fixed', { readyAt: /granted/ }),
  remote(`run --feature ${popular} -- true`, 'fixed'),
  remote(`book --feature ${popular} -- true`, 'fixed'),
  remote('agent -- true', 'fixed'),
  remote(`consume ${metered}`, 'fixed'),
  remote(`borrow ${popular} --for 1h`, 'fixed'),
  remote('return ID', 'fixed', { given: async (site) => (await fixtures.borrowSeat(site)).id }),
  remote('revoke GRANT', 'fixed', { given: async (site) => (await fixtures.takeSeat(site)).grant }),
  remote(`remove --user ${user}`, 'fixed', { given: fixtures.takeSeat }),
  remote(`name ${named} newcomer`, 'fixed'),
  remote('admin add colleague', 'fixed'),
  remote('admin remove NAME', 'fixed', { given: fixtures.addAdministrator }),
  remote('admin sign-out nobody', 'fixed', { refusal: /not signed in/ }),
  remote('acknowledge LICENSE_EXPIRING', 'fixed', { refusal: /no notice/i }),
  remote('alerts test', 'fixed', { refusal: /configured/ }),
  remote('directory sync', 'fixed', withoutDirectory),
  remote(`drain ${fixtures.standby}`, 'fixed', { cleanUp: fixtures.undrain }),
  remote(`undrain ${fixtures.standby}`, 'fixed', { given: fixtures.drain }),
  remote('transfer', 'growing', { movesLeader: true }),
  remote('policy apply changed.yaml', 'growing', { given: writePolicy }),
  remote('license add added.json', 'growing', { cleanUp: fixtures.removeLicense }),
  remote('license remove added --yes', 'growing', { given: fixtures.addLicense }),
  remote('reload', 'growing'),
];

/** The commands without an item, with their subcommands, by the reason. */
export const commandsLeftOut: Readonly<Record<string, readonly string[]>> = {
  'they read no site': [
    'help',
    'keygen',
    'identity',
    'install',
    'activate',
    'request',
    'schema',
    'init',
    'setup',
    'site',
    'service',
    'triad',
    'test-server',
    'agent status',
  ],
  'other commands start them': ['stop-job', 'report read', 'directory read'],
  "they are the vendor's, see the parts office and hosting": [
    'sell',
    'issue',
    'customers',
    'statement check',
    'office',
    'hosting',
  ],
  "they need a vendor's service": ['license pull', 'license admit', 'user'],
  'they need an identity provider': ['login', 'logout'],
  'they need Slurm': ['slurm'],
};
