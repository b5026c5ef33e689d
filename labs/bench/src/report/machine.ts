import { cpus, loadavg, release, tmpdir, totalmem } from 'node:os';
import { fileURLToPath } from 'node:url';
import { execFileSync } from '@lic/support/children';

/** The machine of a run. */
export interface Machine {
  /** The number of CPUs. */
  readonly processors: number;
  readonly model: string;
  readonly memoryGiB: number;
  readonly kernel: string;
  /** The file system of the directory in which all contenders keep their data. */
  readonly fileSystem: string;
  readonly node: string;
  readonly etcd: string;
  /** The one-minute load average before the run, since other programs may use the machine. */
  readonly loadBefore: number;
}

/** The first line that a command prints; `unknown` if it can't be run. */
function firstLine(command: string, ...args: readonly string[]): string {
  try {
    const cwd = fileURLToPath(new URL('.', import.meta.url));
    return (
      execFileSync(command, args, { encoding: 'utf8', stdio: ['ignore', 'pipe', 'ignore'], cwd }).split('\n')[0] ?? ''
    );
  } catch {
    return 'unknown';
  }
}

export function machineFacts(): Machine {
  const [first, ...others] = cpus();
  return {
    processors: others.length + 1,
    model: first?.model ?? 'unknown',
    memoryGiB: Math.round(totalmem() / 1024 ** 3),
    kernel: release(),
    fileSystem: firstLine('stat', '-f', '-c', '%T', tmpdir()),
    node: process.version,
    etcd: firstLine('etcd', '--version').replace('etcd Version: ', ''),
    loadBefore: loadavg()[0] ?? 0,
  };
}

/** The commit that was measured; with a `+` if files differ from it, other than the pages that a run writes. */
export function commitMeasured(): string {
  const commit = firstLine('git', 'rev-parse', '--short=12', 'HEAD');
  const paths = [':/', ':/!docs', ':/!README.md'];
  return firstLine('git', 'status', '--porcelain', '--untracked-files=no', '--', ...paths) === ''
    ? commit
    : `${commit}+`;
}

/** The major version of the Node in the executable and the Debian package. */
const shippedNodeMajor = 26;

/** Throws unless customers run this version of Node, since figures differ much between versions. */
export function assertShippedNode(version: string): void {
  if (version.startsWith(`v${shippedNodeMajor}.`)) return;
  throw new Error(
    `--write-docs needs Node ${shippedNodeMajor}, which releases contain, and this is ${version}. ` +
      'Put PATH=$(node tooling/ci/newest-node.mjs):$PATH before the command.',
  );
}

/** Throws if the machine is too busy for this run's figures to be published. */
export function assertQuiet({ loadBefore, processors }: Machine): void {
  if (loadBefore <= processors / 2) return;
  throw new Error(
    `--write-docs needs a quiet machine: the load average is ${loadBefore.toFixed(1)}, and at most ${processors / 2} is accepted ` +
      `with ${processors} CPUs. Wait, or leave out --write-docs.`,
  );
}
