import { existsSync } from 'node:fs';
import { canIsolate, type IsolatedServer, startIsolatedServer } from './isolated-server.ts';

const canRun =
  existsSync('/usr/sbin/samba') && existsSync('/usr/share/samba/setup') && canIsolate('samba-tool', 'ldbadd');

/** The reason for skipping tests that need a domain controller; undefined if one can run. */
export const whyNoSamba = canRun ? undefined : 'needs samba, samba-ad-provision, ldb-tools, socat, iproute2 and root';

/** The container of the domain's users and groups. */
export const sambaUsers = 'CN=Users,DC=ad,DC=lic,DC=test';

const provision = `
  mkdir etc run; : > etc/smb.conf
  samba-tool domain provision -s "$PWD/etc/smb.conf" --targetdir="$PWD" --realm=AD.LIC.TEST --domain=LIC --server-role=dc \\
    --dns-backend=NONE --host-name=dc1 --host-ip=127.0.0.1 --option='server services=ldap' \\
    --option='interfaces=127.0.0.1' --option='bind interfaces only=yes' --option='disable netbios=yes' \\
    --option="log file=$PWD/log" --option="pid directory=$PWD/run" --option="ncalrpc dir=$PWD/run/rpc" \\
    --option="winbindd socket directory=$PWD/run/winbind" \\
    --option="tls keyfile=$PWD/key.pem" --option="tls certfile=$PWD/cert.pem" --option="tls cafile=$PWD/ca.pem"
  sam="--configfile=$PWD/etc/smb.conf -H $PWD/private/sam.ldb"
  ldbadd $sam entries.ldif
  samba-tool user create reader Reader-password-1 $sam`;

/** Starts Samba as the controller of a new domain. In the further `commands`, `$sam` selects the database. */
export function startSamba(ldif: string, commands: string): Promise<IsolatedServer> {
  return startIsolatedServer({
    setUp: `${provision}\n${commands}`,
    serve: '/usr/sbin/samba --foreground --no-process-group --model=single -s "$PWD/etc/smb.conf"',
    ldif,
    base: 'dc=ad,dc=lic,dc=test',
    bind: { dn: 'reader@ad.lic.test', password: 'Reader-password-1' },
  });
}
