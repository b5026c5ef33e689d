import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';
import { fromChild, spawnSync } from '@lic/support/children';
import { asDaemon } from '@lic/support/daemon';
import { writeLdapCertificates } from '@lic/support/ldap-certificates';
import { TcpProxy } from '@lic/support/tcp-proxy';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { until } from '@lic/support/waiting';
import { readGroup, type TestOptions } from './ldap-client.ts';

const canRun =
  existsSync('/usr/sbin/samba') &&
  existsSync('/usr/share/samba/setup') &&
  spawnSync('which', ['samba-tool', 'ldbadd', 'socat', 'ip']).status === 0 &&
  spawnSync('unshare', ['--net', '--pid', '--fork', 'true']).status === 0;

/** The reason for skipping tests that need a domain controller; undefined if one can run. */
export const whyNoSamba = canRun ? undefined : 'needs samba, samba-ad-provision, ldb-tools, socat, iproute2 and root';

/** The container of the domain's users and groups. */
export const sambaUsers = 'CN=Users,DC=ad,DC=lic,DC=test';

/** `$1`: the directory. `$2`: further commands, in which `$sam` selects the database. */
const script = `
  ip link set lo up
  cd "$1"; mkdir etc run; : > etc/smb.conf
  samba-tool domain provision -s "$1/etc/smb.conf" --targetdir="$1" --realm=AD.LIC.TEST --domain=LIC --server-role=dc \\
    --dns-backend=NONE --host-name=dc1 --host-ip=127.0.0.1 --option='server services=ldap' \\
    --option='interfaces=127.0.0.1' --option='bind interfaces only=yes' --option='disable netbios=yes' \\
    --option="log file=$1/log" --option="pid directory=$1/run" --option="ncalrpc dir=$1/run/rpc" \\
    --option="winbindd socket directory=$1/run/winbind" \\
    --option="tls keyfile=$1/key.pem" --option="tls certfile=$1/cert.pem" --option="tls cafile=$1/ca.pem"
  sam="--configfile=$1/etc/smb.conf -H $1/private/sam.ldb"
  ldbadd $sam entries.ldif
  samba-tool user create reader Reader-password-1 $sam
  eval "$2"
  for port in 389 636; do socat UNIX-LISTEN:$port.socket,fork TCP:127.0.0.1:$port,nodelay & done
  exec /usr/sbin/samba --foreground --no-process-group --model=single -s "$1/etc/smb.conf"`;

/** A domain controller. `options` has its URL for StartTLS. */
export interface Samba extends AsyncDisposable {
  readonly options: TestOptions;
  readonly ldapsUrl: string;
}

/**
 * Starts Samba as the controller of a new domain. Its ports are fixed, so it runs in a network namespace that has only
 * loopback, and is reached through Unix sockets.
 */
export async function startSamba(ldif: string, commands: string): Promise<Samba> {
  const directory = await TemporaryDirectory.make();
  await Promise.all([writeLdapCertificates(directory.path), writeFile(directory.at('entries.ldif'), ldif)]);
  const unshare = ['unshare', '--net', '--pid', '--fork', '--kill-child'];
  const [command, ...args] = asDaemon([...unshare, 'bash', '-ec', script, '-', directory.path, commands]);
  const child = spawn(command, args, { stdio: ['ignore', 'ignore', 'pipe'] });
  const closed = once(child, 'close');
  let output = '';
  child.stderr.on('data', (text: Buffer) => (output += text.toString()));
  const plain = await TcpProxy.to(directory.at('389.socket'));
  const secure = await TcpProxy.to(directory.at('636.socket'));
  const options = {
    urls: [`ldap://127.0.0.1:${plain.port}`],
    base: 'dc=ad,dc=lic,dc=test',
    bind: { dn: 'reader@ad.lic.test', password: 'Reader-password-1' },
    ca: await readFile(directory.at('ca.pem'), 'utf8'),
  };
  const dispose = async () => {
    for (const proxy of [plain, secure]) proxy.close();
    child.kill('SIGKILL');
    await fromChild(child, 'the exit', closed);
    await directory[Symbol.asyncDispose]();
  };
  try {
    await until('Samba answers', async () => child.exitCode !== null || Boolean(await readGroup(options, 'Guests')), {
      boundMs: 240_000,
    });
    if (child.exitCode !== null) throw new Error(`Samba has ended:\n${output.slice(-2_000)}`);
  } catch (error) {
    await dispose();
    throw error;
  }
  return { options, ldapsUrl: `ldaps://127.0.0.1:${secure.port}`, [Symbol.asyncDispose]: dispose };
}
