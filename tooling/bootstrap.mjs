// Runs on a fresh clone, so it imports only Node's built-in modules.
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync, rmSync, statSync, utimesSync, writeFileSync } from 'node:fs';
import { actionlint, dotnetSdk, javaLinters, windowsNode, windowsOpenssl } from './ci/conda-programs.mjs';
import { installNewerEtcd } from './ci/newer-etcd.mjs';
import { installNewestNode } from './ci/newest-node.mjs';

const root = new URL('../', import.meta.url);
const installed = new URL('node_modules/.modules.yaml', root);

/** A file's modification time in milliseconds, or 0 if it does not exist. @param {URL} file */
const changedMs = (file) => statSync(file, { throwIfNoEntry: false })?.mtimeMs ?? 0;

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
  'c++': 'g++',
  gfortran: 'gfortran',
  findent: 'findent',
  python3: 'python3',
  mypy: 'mypy',
  flake8: 'flake8',
  black: 'black',
  javac: 'openjdk-17-jdk-headless',
  promtool: 'prometheus',
  'prometheus-alertmanager': 'prometheus-alertmanager',
  socat: 'socat',
  haproxy: 'haproxy',
  nginx: 'nginx',
  tinyproxy: 'tinyproxy-bin',
  curl: 'curl',
  openssl: 'openssl',
  jq: 'jq',
  xxd: 'xxd',
  etcd: 'etcd-server',
  etcdctl: 'etcd-client',
  ip: 'iproute2',
  munged: 'munge',
  slurmctld: 'slurmctld',
  slurmd: 'slurmd',
  sbatch: 'slurm-client',
  strace: 'strace',
  faketime: 'faketime',
  chromium: 'chromium',
  glewlwyd: 'glewlwyd',
  sqlite3: 'sqlite3',
  mmdebstrap: 'mmdebstrap',
  buildah: 'buildah',
  wine: 'wine',
  slapd: 'slapd',
  ldapmodify: 'ldap-utils',
  ldbadd: 'ldb-tools',
  'docker-compose': 'docker-compose',
};

/**
 * Installs the programs that tests need, because CI allows no skips. If an installation fails, its tests fail later.
 */
const installForTests = () => {
  const wanted = Object.entries(debianPackages)
    .filter(([command]) => spawnSync('which', [command], { stdio: 'ignore' }).status !== 0)
    .map(([, name]) => name);
  // Debian's Python can't make an environment with pip without this package, which has no command.
  if (spawnSync('python3', ['-c', 'import ensurepip'], { stdio: 'ignore' }).status !== 0) wanted.push('python3-venv');
  if (!existsSync('/usr/lib/nginx/modules/ngx_stream_module.so')) wanted.push('libnginx-mod-stream');
  if (!existsSync('/usr/include/openssl/ssl.h')) wanted.push('libssl-dev');
  // libFuzzer and the sanitizers of clang.
  if (spawnSync('dpkg', ['-s', 'libclang-rt-dev'], { stdio: 'ignore' }).status !== 0) wanted.push('libclang-rt-dev');
  // A domain controller needs packages that Samba only recommends.
  if (!existsSync('/usr/sbin/samba') || !existsSync('/usr/share/samba/setup'))
    wanted.push('samba', 'samba-ad-provision', 'samba-dsdb-modules', 'samba-vfs-modules');
  if (!existsSync('/usr/share/java/junit-platform-console.jar')) wanted.push('junit5');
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
  if (apt('update') !== 0 || apt('install', '--no-install-recommends', ...wanted) !== 0)
    console.error(`Installing ${wanted.join(', ')} failed: the tests that need it will be skipped, which fails them.`);
  if (addsPolicy) rmSync(policy);
};

/** Installs the lockfile's dependencies unless they are up to date. Exits if that fails. */
export const bootstrap = () => {
  if (process.env.LIC_CI === '1') installForTests();
  installDependencies();
  if (process.env.LIC_CI !== '1') return;
  installNewestNode();
  actionlint.install();
  dotnetSdk.install();
  javaLinters.install();
  windowsNode.install();
  windowsOpenssl.install();
  installNewerEtcd();
};

const installDependencies = () => {
  // A plain `npm install` removes the packages, but leaves pnpm's record of them.
  if (changedMs(new URL('node_modules/turbo/package.json', root)) === 0)
    for (const path of [installed, new URL('node_modules/.pnpm', root)]) rmSync(path, { recursive: true, force: true });
  if (changedMs(installed) >= changedMs(new URL('pnpm-lock.yaml', root)) && changedMs(installed) > 0) return;
  const { packageManager } = JSON.parse(readFileSync(new URL('package.json', root), 'utf8'));
  console.log(`Installing dependencies with ${packageManager}`);
  const { status, error } = spawnSync('npx', ['-y', packageManager, 'install', '--frozen-lockfile'], {
    cwd: root,
    stdio: 'inherit',
    shell: process.platform === 'win32',
  });
  if (status !== 0) {
    console.error(`Installing failed (${error?.message ?? `exit code ${status}`}). It needs npm and its registry.`);
    process.exit(1);
  }
  // pnpm does not touch the file if nothing changed, and the next command would install again.
  const now = new Date();
  utimesSync(installed, now, now);
};
