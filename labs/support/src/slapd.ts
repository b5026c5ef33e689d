import { spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { mkdir, writeFile } from 'node:fs/promises';
import { exitCodeOf, spawnSync } from './children.ts';
import { asDaemon } from './daemon.ts';
import { freeBasePort } from './free-ports.ts';
import { writeLdapCertificates } from './ldap-certificates.ts';
import { outputOf } from './shell.ts';
import { TemporaryDirectory } from './temporary-directory.ts';
import { until } from './waiting.ts';

const isInstalled = existsSync('/usr/sbin/slapd') && spawnSync('which', ['ldapmodify', 'openssl']).status === 0;

/** The reason for skipping tests that need OpenLDAP; undefined if it is installed. */
export const whyNoSlapd: string | undefined = isInstalled ? undefined : 'needs slapd, ldap-utils and openssl';

/** The base of all entries. */
export const slapdBase = 'dc=lic,dc=test';

/** The first entries of a {@link Slapd}. */
export interface SlapdOptions {
  /** The users of each `groupOfNames`. The users are created too. */
  readonly groups?: Readonly<Record<string, readonly string[]>>;
  /** Further entries. */
  readonly ldif?: string;
}

/** A real OpenLDAP server on loopback. */
export interface Slapd extends AsyncDisposable {
  /** The key `directory` of a server's configuration. Its URL uses StartTLS. */
  readonly config: Readonly<Record<'url' | 'base' | 'bindDn' | 'passwordFile' | 'ca', string>>;
  readonly ldapsUrl: string;
  /** Creates the user if it is new. */
  addMember(group: string, user: string): Promise<void>;
  removeMember(group: string, user: string): Promise<void>;
  /** Applies change records. A record without `changetype` adds an entry. */
  modify(ldif: string): Promise<void>;
  stop(): Promise<void>;
}

const userEntry = (user: string) =>
  `dn: uid=${user},${slapdBase}\nobjectClass: inetOrgPerson\nuid: ${user}\ncn: ${user}\nsn: ${user}\n\n`;

/**
 * Starts a server. The password of an account `cn=NAME` is `NAME-password`. `cn=reader` may list any number of entries
 * in pages, `cn=limited` only 500, and a search of `cn=capped` may not even examine more. The server accepts a bind
 * without TLS, so that a test can see a client that tries one. Access rules hide an entry with `description: hidden`,
 * and the login name and members of one with `description: private`. With `description: compared`, members can be
 * compared but not read. `cn=narrow` does not see the `gidNumber` of accounts, and nobody sees `employeeNumber`.
 */
export async function startSlapd(options: SlapdOptions = {}): Promise<Slapd> {
  const directory = await TemporaryDirectory.make();
  const users = new Set(Object.values(options.groups ?? {}).flat());
  await writeDatabase(directory, entriesOf(options, users));
  const port = await freeBasePort();
  const [url, ldapsUrl] = [`ldap://127.0.0.1:${port}`, `ldaps://127.0.0.1:${port + 1}`];
  const flags = ['-d', '0', '-f', directory.at('slapd.conf'), '-h', `${url} ${ldapsUrl}`];
  const [command, ...args] = asDaemon(['/usr/sbin/slapd', ...flags]);
  const child = spawn(command, args, { stdio: 'ignore' });
  const stop = async () => {
    child.kill('SIGKILL');
    await exitCodeOf(child);
  };
  let changes = 0;
  const modify = async (ldif: string) => {
    const path = directory.at(`change-${++changes}.ldif`);
    await writeFile(path, ldif);
    await outputOf(['ldapmodify', '-a', '-x', '-H', url, '-D', `cn=admin,${slapdBase}`, '-w', 'admin', '-f', path]);
  };
  const memberChange = (change: string, group: string, user: string) =>
    `dn: cn=${group},${slapdBase}\nchangetype: modify\n${change}: member\nmember: uid=${user},${slapdBase}\n`;
  const dispose = () => stop().then(() => directory[Symbol.asyncDispose]());
  await until('slapd answers', () => modify('').then(() => true)).catch(async (error: unknown) => {
    await dispose();
    throw error;
  });
  const files = { passwordFile: directory.at('password'), ca: directory.at('ca.pem') };
  return {
    config: { url, base: slapdBase, bindDn: `cn=reader,${slapdBase}`, ...files },
    ldapsUrl,
    async addMember(group, user) {
      await modify(`${users.has(user) ? '' : userEntry(user)}${memberChange('add', group, user)}`);
      users.add(user);
    },
    removeMember: (group, user) => modify(memberChange('delete', group, user)),
    modify,
    stop,
    [Symbol.asyncDispose]: dispose,
  };
}

function entriesOf({ groups = {}, ldif = '' }: SlapdOptions, users: ReadonlySet<string>): string {
  const account = (name: string) =>
    `dn: cn=${name},${slapdBase}\nobjectClass: person\ncn: ${name}\nsn: ${name}\nuserPassword: ${name}-password\n\n`;
  // `groupOfNames` needs a member, so each group has an empty one.
  const group = ([name, members]: [string, readonly string[]]) =>
    `dn: cn=${name},${slapdBase}\nobjectClass: groupOfNames\ncn: ${name}\nmember:\n${members.map((user) => `member: uid=${user},${slapdBase}\n`).join('')}\n`;
  const entries = [
    ...['reader', 'limited', 'capped', 'narrow'].map(account),
    ...[...users].map(userEntry),
    ...Object.entries(groups).map(group),
  ];
  return `dn: ${slapdBase}\nobjectClass: domain\ndc: lic\n\n${entries.join('')}${ldif}`;
}

async function writeDatabase(directory: TemporaryDirectory, entries: string): Promise<void> {
  const config = [
    ...['core', 'cosine', 'inetorgperson', 'nis', 'dyngroup'].map((name) => `include /etc/ldap/schema/${name}.schema`),
    'modulepath /usr/lib/ldap',
    'moduleload back_mdb',
    'moduleload ppolicy',
    `TLSCertificateFile ${directory.at('cert.pem')}`,
    `TLSCertificateKeyFile ${directory.at('key.pem')}`,
    'database mdb',
    `suffix ${slapdBase}`,
    `rootdn cn=admin,${slapdBase}`,
    'rootpw admin',
    `directory ${directory.at('db')}`,
    'maxsize 268435456',
    'dbnosync',
    'index objectClass,cn,uid eq',
    `limits dn.exact=cn=reader,${slapdBase} size.soft=500 size.hard=500 size.prtotal=unlimited`,
    `limits dn.exact=cn=capped,${slapdBase} size.unchecked=500`,
    'access to attrs=userPassword by anonymous auth',
    'access to filter=(description=hidden) by * none',
    'access to filter=(description=private) attrs=uid,member,memberUid,memberURL by * none',
    'access to filter=(description=compared) attrs=member,memberUid by * compare',
    `access to filter=(objectClass=posixAccount) attrs=gidNumber by dn.exact=cn=narrow,${slapdBase} none by users read`,
    'access to attrs=employeeNumber by * none',
    'access to * by users read by anonymous auth',
  ];
  await Promise.all([
    mkdir(directory.at('db')),
    writeLdapCertificates(directory.path),
    writeFile(directory.at('slapd.conf'), `${config.join('\n')}\n`),
    writeFile(directory.at('entries.ldif'), entries),
    writeFile(directory.at('password'), 'reader-password\n'),
  ]);
  await outputOf(['/usr/sbin/slapadd', '-q', '-f', directory.at('slapd.conf'), '-l', directory.at('entries.ldif')]);
}
