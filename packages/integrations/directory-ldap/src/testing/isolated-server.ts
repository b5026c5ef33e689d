import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFile, writeFile } from 'node:fs/promises';
import { fromChild, spawnSync } from '@lic/support/children';
import { asDaemon } from '@lic/support/daemon';
import { writeLdapCertificates } from '@lic/support/ldap-certificates';
import { TcpProxy } from '@lic/support/tcp-proxy';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { until } from '@lic/support/waiting';
import { readGroup, type TestOptions } from './ldap-client.ts';

const unshare = ['unshare', '--net', '--mount', '--pid', '--fork', '--kill-child', '--mount-proc'] as const;

/** Whether this machine has these programs, and lets this process create the namespaces. */
export function canIsolate(...programs: readonly string[]): boolean {
  const [command, ...args] = unshare;
  return (
    spawnSync('which', [...programs, 'socat', 'ip']).status === 0 && spawnSync(command, [...args, 'true']).status === 0
  );
}

export interface IsolatedServerPlan extends Pick<TestOptions, 'base' | 'bind'> {
  /** A shell script that runs in a directory with `entries.ldif`, `ca.pem`, `cert.pem` and `key.pem`. */
  readonly setUp: string;
  /** A command that blocks while the server runs. */
  readonly serve: string;
  readonly ldif: string;
}

/** A directory server. `options` has its URL for StartTLS. */
export interface IsolatedServer extends AsyncDisposable {
  readonly options: TestOptions;
  readonly ldapsUrl: string;
}

/**
 * Starts a directory server that needs fixed ports or the system's paths. It has its own mounts and a network namespace
 * with only loopback, and is reached through Unix sockets.
 */
export async function startIsolatedServer(plan: IsolatedServerPlan): Promise<IsolatedServer> {
  const directory = await TemporaryDirectory.make();
  await Promise.all([writeLdapCertificates(directory.path), writeFile(directory.at('entries.ldif'), plan.ldif)]);
  const script = `
    ip link set lo up
    ${plan.setUp}
    for port in 389 636; do socat UNIX-LISTEN:$port.socket,fork TCP:127.0.0.1:$port,nodelay & done
    exec ${plan.serve}`;
  const [command, ...args] = asDaemon([...unshare, 'bash', '-ec', script]);
  const child = spawn(command, args, { cwd: directory.path, stdio: ['ignore', 'ignore', 'pipe'] });
  const closed = once(child, 'close');
  let output = '';
  child.stderr.on('data', (text: Buffer) => (output += text.toString()));
  const plain = await TcpProxy.to(directory.at('389.socket'));
  const secure = await TcpProxy.to(directory.at('636.socket'));
  const options = {
    urls: [`ldap://127.0.0.1:${plain.port}`],
    base: plan.base,
    bind: plan.bind,
    ca: await readFile(directory.at('ca.pem'), 'utf8'),
  };
  const dispose = async () => {
    for (const proxy of [plain, secure]) proxy.close();
    child.kill('SIGKILL');
    await fromChild(child, 'the exit', closed);
    await directory[Symbol.asyncDispose]();
  };
  try {
    await until('the server answers', async () => child.exitCode !== null || Boolean(await readGroup(options, 'any')), {
      boundMs: 240_000,
    });
    if (child.exitCode !== null) throw new Error(`The server has ended:\n${output.slice(-2_000)}`);
  } catch (error) {
    await dispose();
    throw error;
  }
  return { options, ldapsUrl: `ldaps://127.0.0.1:${secure.port}`, [Symbol.asyncDispose]: dispose };
}
