import { canIsolate, type IsolatedServer, startIsolatedServer } from './isolated-server.ts';

/** The reason for skipping tests that need 389 Directory Server; undefined if it can run. */
export const whyNoDirsrv = canIsolate('dscreate', 'ldapmodify')
  ? undefined
  : 'needs 389-ds-base, ldap-utils, socat, iproute2 and root';

/** The base of all entries. */
export const dirsrvBase = 'dc=example,dc=com';

/** An instance has its files in fixed places, so these are replaced by copies in memory. */
const install = `
  mkdir memory; mount -t tmpfs none memory
  for path in /etc/dirsrv /var/lib/dirsrv /var/log/dirsrv /usr/lib/*/dirsrv /usr/share/dirsrv/inf; do
    mkdir -p "memory$path"; cp -a "$path/." "memory$path"; mount --bind "memory$path" "$path"
  done
  mount -t tmpfs none /dev/shm; mount -t tmpfs none /run; mkdir /run/lock
  sed -i 's/with_systemd = 1/with_systemd = 0/' /usr/share/dirsrv/inf/defaults.inf
  printf '%s\\n' '[general]' 'full_machine_name = localhost' '[slapd]' 'instance_name = lic' 'self_sign_cert = False' \\
    'root_password = manager-password' '[backend-userroot]' 'suffix = ${dirsrvBase}' 'sample_entries = yes' >instance.inf
  dscreate from-file instance.inf >&2
  dsctl lic tls import-ca ca.pem test-ca
  dsctl lic tls import-server-key-cert cert.pem key.pem
  dsconf lic config replace nsslapd-security=on nsslapd-secureport=636
  ldapmodify -a -Q -Y EXTERNAL -H ldapi://%2frun%2fslapd-lic.socket -f entries.ldif`;

/**
 * Starts 389 Directory Server with its default access rules and limits. `ldif` must add the account `bind`. The further
 * `commands` configure the instance `lic`.
 */
export function startDirsrv(
  ldif: string,
  bind: { readonly dn: string; readonly password: string },
  commands: string,
): Promise<IsolatedServer> {
  const setUp = `${install}\n${commands}\ndsctl lic restart`;
  return startIsolatedServer({ setUp, serve: 'sleep infinity', ldif, base: dirsrvBase, bind });
}
