// A script of `install.mjs`. It runs before anything is installed, so it imports only Node's built-in modules.
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';

/** The Debian package for each command that some tests need. Without the command, those tests are skipped. */
const debianPackages = {
  spin: 'spin',
  cc: 'gcc',
  cmake: 'cmake',
  ninja: 'ninja-build',
  'pkg-config': 'pkg-config',
  clang: 'clang',
  'clang-format': 'clang-format',
  'clang-tidy': 'clang-tidy',
  'x86_64-w64-mingw32-gcc': 'gcc-mingw-w64-x86-64-posix',
  'llvm-objcopy': 'llvm',
  'qemu-aarch64-static': 'qemu-user-static',
  make: 'make',
  // OpenSSL's build needs modules that perl-base, which has the command `perl`, lacks.
  pod2man: 'perl',
  'c++': 'g++',
  gfortran: 'gfortran',
  findent: 'findent',
  python3: 'python3',
  mypy: 'mypy',
  flake8: 'flake8',
  black: 'black',
  shellcheck: 'shellcheck',
  perlcritic: 'libperl-critic-perl',
  gunicorn: 'gunicorn',
  javac: 'openjdk-17-jdk-headless',
  promtool: 'prometheus',
  'prometheus-alertmanager': 'prometheus-alertmanager',
  socat: 'socat',
  haproxy: 'haproxy',
  pgbouncer: 'pgbouncer',
  nginx: 'nginx',
  tinyproxy: 'tinyproxy-bin',
  // The package squid can't inspect TLS.
  squid: 'squid-openssl',
  curl: 'curl',
  'curl-config': 'libcurl4-openssl-dev',
  openssl: 'openssl',
  'ssh-keygen': 'openssh-client',
  jq: 'jq',
  xxd: 'xxd',
  etcd: 'etcd-server',
  etcdctl: 'etcd-client',
  ip: 'iproute2',
  iptables: 'iptables',
  munged: 'munge',
  slurmctld: 'slurmctld',
  slurmd: 'slurmd',
  slurmdbd: 'slurmdbd',
  mariadbd: 'mariadb-server-core',
  sbatch: 'slurm-client',
  strace: 'strace',
  faketime: 'faketime',
  chromium: 'chromium',
  'chromium-headless-shell': 'chromium-headless-shell',
  'firefox-esr': 'firefox-esr',
  glewlwyd: 'glewlwyd',
  sqlite3: 'sqlite3',
  mmdebstrap: 'mmdebstrap',
  rpmbuild: 'rpm',
  rpmlint: 'rpmlint',
  gpg: 'gpg',
  'gpg-agent': 'gpg-agent',
  sudo: 'sudo',
  'systemd-cat': 'systemd',
  'systemd-nspawn': 'systemd-container',
  buildah: 'buildah',
  slapd: 'slapd',
  ldapmodify: 'ldap-utils',
  ldbadd: 'ldb-tools',
  'docker-compose': 'docker-compose',
};

/** The packages that only `npm run test:long` needs. `--no-long` leaves them out. */
const longRunPackages = process.argv.includes('--no-long')
  ? {}
  : {
      WebKitWebDriver: 'webkit2gtk-driver',
      Xvfb: 'xvfb',
      dscreate: '389-ds-base',
      'mpiexec.mpich': 'mpich',
      dnf: 'dnf',
    };

/**
 * Installs the programs that tests need, because CI allows no skips. If an installation fails, its tests fail later.
 */
const installDebianPackages = () => {
  const wanted = Object.entries({ ...debianPackages, ...longRunPackages })
    .filter(([command]) => spawnSync('which', [command], { stdio: 'ignore' }).status !== 0)
    .map(([, name]) => name);
  // Debian's Python can't make an environment with pip without this package, which has no command.
  if (spawnSync('python3', ['-c', 'import ensurepip'], { stdio: 'ignore' }).status !== 0) wanted.push('python3-venv');
  if (!existsSync('/usr/lib/python3/dist-packages/gevent')) wanted.push('python3-gevent');
  if (!existsSync('/usr/lib/nginx/modules/ngx_stream_module.so')) wanted.push('libnginx-mod-stream');
  if (!existsSync('/usr/include/openssl/ssl.h')) wanted.push('libssl-dev');
  if (!existsSync('/usr/share/i18n/locales/de_DE')) wanted.push('locales');
  // libFuzzer and the sanitizers of clang.
  if (spawnSync('dpkg', ['-s', 'libclang-rt-dev'], { stdio: 'ignore' }).status !== 0) wanted.push('libclang-rt-dev');
  // A domain controller needs packages that Samba only recommends.
  if (!existsSync('/usr/sbin/samba') || !existsSync('/usr/share/samba/setup'))
    wanted.push('samba', 'samba-ad-provision', 'samba-dsdb-modules', 'samba-vfs-modules');
  if (!existsSync('/usr/share/java/junit-platform-console.jar')) wanted.push('junit5');
  if (!existsSync('/usr/share/java/tomcat10-catalina.jar')) wanted.push('libtomcat10-java');
  if (!existsSync('/usr/share/java/jul-to-slf4j.jar')) wanted.push('libslf4j-java');
  const lacksPostgres = !existsSync('/usr/lib/postgresql/15/bin/initdb');
  if (lacksPostgres) wanted.push('postgresql-15');
  if (wanted.length === 0) return;
  console.log(`Installing ${wanted.join(', ')} for the tests`);
  // slapd and glewlwyd would ask for passwords.
  const env = { ...process.env, DEBIAN_FRONTEND: 'noninteractive' };
  const apt = (/** @type {string[]} */ ...args) =>
    spawnSync('apt-get', ['-qq', '-y', ...args], { stdio: 'inherit', env }).status;
  // Debian starts a package's service unless this file forbids it. Tests start their own, on loopback.
  const policy = '/usr/sbin/policy-rc.d';
  const addsPolicy = process.getuid?.() === 0 && !existsSync(policy);
  if (addsPolicy) writeFileSync(policy, '#!/bin/sh\nexit 101\n', { mode: 0o755 });
  // PostgreSQL's package would also create a cluster for the system.
  const noCluster = '/etc/postgresql-common/createcluster.d/lic-tests.conf';
  const addsNoCluster = process.getuid?.() === 0 && lacksPostgres;
  if (addsNoCluster) {
    mkdirSync(dirname(noCluster), { recursive: true });
    writeFileSync(noCluster, 'create_main_cluster = false\n');
  }
  if (apt('update') !== 0 || apt('install', '--no-install-recommends', ...wanted) !== 0)
    console.error(`Installing ${wanted.join(', ')} failed: the tests that need it will be skipped, which fails them.`);
  if (addsPolicy) rmSync(policy);
  if (addsNoCluster) rmSync(noCluster);
};

installDebianPackages();
