import { writeFile } from 'node:fs/promises';
import { needs } from '@lic/support/built-once';
import { spawnSync } from '@lic/support/children';
import { outputOf } from '@lic/support/shell';
import type { TemporaryDirectory } from '@lic/support/temporary-directory';

/** Each port has the rules of another company. The network namespace has no other use for them. */
export const squidPorts = { password: 8080, userAgent: 8081, inspecting: 8082, exempting: 8083 } as const;

/** The accounts of the port `password`, as people write them into a variable. */
export const accounts = [
  { user: 'WERK\\tilda', password: 'harbor' },
  { user: 'omar', password: '100%sure' },
  { user: 'lena', password: 'no#9' },
  { user: 'ivo', password: 'r@ven22' },
] as const;

/** Options of {@link configureSquid}. */
interface SquidOptions {
  /** Squid finds these names on loopback, and refuses all others. */
  readonly hosts: readonly string[];
  /** The port `exempting` does not inspect the hosts below it. */
  readonly exemptDomain: string;
}

/** Why Squid can't inspect TLS here. Empty if it can. */
export function missingForSquid(): string {
  const missing = needs('squid', 'openssl');
  if (missing !== '') return missing;
  return spawnSync('squid', ['-v']).stdout.includes('--with-openssl') ? '' : 'needs the Squid of squid-openssl';
}

/** Writes `squid.conf` and the files that it names. The directory has the authority's `ca.pem` and `ca.key`. */
export async function configureSquid(files: TemporaryDirectory, { hosts, exemptDomain }: SquidOptions): Promise<void> {
  const hashes = await outputOf(['openssl', 'passwd', '-apr1', ...accounts.map(({ password }) => password)]);
  const entries = accounts.map(({ user }, at) => `${user}:${hashes.split('\n')[at]}\n`);
  await writeFile(files.at('squid.passwords'), entries.join(''));
  await writeFile(files.at('squid.hosts'), `127.0.0.1 ${hosts.join(' ')}\n`);
  const bump = `ssl-bump tls-cert=${files.at('ca.pem')} tls-key=${files.at('ca.key')}`;
  const config = `
    visible_hostname gate.example.test
    pid_filename none
    cache_log /dev/null
    access_log none
    cache deny all
    cache_mem 0
    pinger_enable off
    max_filedescriptors 1024
    hosts_file ${files.at('squid.hosts')}
    dns_nameservers 127.0.0.1

    http_port 127.0.0.1:${squidPorts.password} name=password
    http_port 127.0.0.1:${squidPorts.userAgent} name=userAgent
    http_port 127.0.0.1:${squidPorts.inspecting} name=inspecting ${bump}
    http_port 127.0.0.1:${squidPorts.exempting} name=exempting ${bump}
    acl asksForPassword myportname password
    acl asksForAgent myportname userAgent
    acl exempts myportname exempting

    auth_param basic program /usr/lib/squid/basic_ncsa_auth ${files.at('squid.passwords')}
    auth_param basic children 1
    auth_param basic casesensitive on
    acl hasPassword proxy_auth REQUIRED
    acl hasAgent browser .
    acl known dstdomain -n ${hosts.join(' ')}
    http_access deny asksForPassword !hasPassword
    http_access deny asksForAgent !hasAgent
    http_access allow known
    http_access deny all

    sslcrtd_program /usr/lib/squid/security_file_certgen
    sslcrtd_children 1 startup=1
    tls_outgoing_options cafile=${files.at('ca.pem')}
    acl beforeHello at_step SslBump1
    acl exempt ssl::server_name .${exemptDomain}
    ssl_bump peek beforeHello
    ssl_bump splice exempts exempt
    ssl_bump bump all
  `;
  await writeFile(files.at('squid.conf'), config.replaceAll(/^ +/gm, ''));
}
