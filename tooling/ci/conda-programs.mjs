// Programs from conda-forge that some tests need. This module runs before anything is installed, so it imports only
// Node's built-in modules.
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

/**
 * @param {{ title: string; spec: string; command: string; platform?: 'win-64'; directory?: string; name?: string }} program
 * `spec` names the packages for micromamba, with spaces between them, and `directory` is where the package puts the
 * command. `name` tells two versions of a command apart.
 */
const condaProgram = ({ title, spec, command, name, platform, directory = platform === undefined ? 'bin' : '.' }) => {
  const prefix = fileURLToPath(new URL(`../../node_modules/.conda-${name ?? command}`, import.meta.url));
  const args = ['create', '--yes', '--prefix', prefix, '--override-channels', '--channel', 'conda-forge'];
  args.push(...spec.split(' '));
  if (platform !== undefined) args.push('--platform', platform);
  const path = join(prefix, directory, command);
  return {
    prefix,
    path,
    isForLongRun: false,
    /** The reason for skipping the program's tests. Empty if it is installed. */
    missing: () => (existsSync(path) ? '' : `needs ${title}: micromamba ${args.join(' ')}`),
    /** If the installation fails, the tests that need the program fail later. */
    install: () => {
      if (existsSync(path)) return;
      console.log(`Installing ${title}`);
      const { error } = spawnSync('micromamba', args, { stdio: 'inherit' });
      if (error !== undefined) console.error(`Installing ${title} failed: it needs micromamba (${error.message}).`);
    },
  };
};

/** A program that only `npm run test:long` needs. @type {typeof condaProgram} */
const forLongRun = (program) => ({ ...condaProgram(program), isForLongRun: true });

/** The long run has the short tests on the versions between the oldest supported Node and the one in releases. */
export const node22 = forLongRun({ title: 'Node 22', spec: 'nodejs=22.22.3', name: 'node22', command: 'node' });
export const node24 = forLongRun({ title: 'Node 24', spec: 'nodejs=24.16.0', name: 'node24', command: 'node' });

/** Its HTTP parser stops in another way than that of the Node in releases. */
export const earlierNode26 = forLongRun({ title: 'Node 26.10', spec: 'nodejs=26.10.0', command: 'node' });

/** Node for Windows, with npm: for `lic.exe` and the tests under Wine. Node 26 crashes under Debian 12's Wine. */
export const windowsNode = condaProgram({
  title: 'Node 22 for Windows',
  spec: 'nodejs=22.22.2',
  command: 'node.exe',
  platform: 'win-64',
});

/** OpenSSL for Windows, with its headers: for the C client. */
export const windowsOpenssl = condaProgram({
  title: 'OpenSSL 3 for Windows',
  spec: 'openssl=3.6.4',
  command: 'openssl.exe',
  platform: 'win-64',
  directory: 'Library/bin',
});

/** The C client is also built with this OpenSSL, whose internal names could clash with its own. */
export const staticOpenssl = forLongRun({
  title: 'a static OpenSSL 3.6',
  spec: 'libopenssl-static=3.6.4',
  command: 'libssl.a',
  directory: 'lib',
});

/** From 8.20 on, libcurl ends its lookups in another way than Debian's. */
export const newestCurl = forLongRun({ title: 'libcurl 8.23', spec: 'libcurl=8.23.0', command: 'curl-config' });

/** For an MPI program that uses the C client. */
export const mpich = forLongRun({ title: 'MPICH', spec: 'mpich=5.0.2', command: 'mpiexec' });

/** They share a JDK, on which the client is also tested. Debian's Checkstyle can't parse Java 17. */
export const javaLinters = condaProgram({
  title: 'Checkstyle and google-java-format',
  spec: 'checkstyle=13.0.0 google-java-format=1.34.1 openjdk=25.0.2',
  command: 'checkstyle',
});

/** Builds and checks the binding for .NET. */
export const dotnetSdk = condaProgram({
  title: 'the .NET SDK',
  spec: 'dotnet-sdk=10.0.401',
  command: 'dotnet',
  directory: 'lib/dotnet',
});

/** Builds the NuGet package. */
export const oldestDotnetSdk = condaProgram({
  title: 'the .NET 8 SDK',
  spec: 'dotnet-sdk=8.0.408',
  name: 'dotnet8',
  command: 'dotnet',
  directory: 'lib/dotnet',
});

/** Has the reference assemblies of .NET Framework 4.8, and runs what is built with them. */
export const mono = condaProgram({ title: 'Mono', spec: 'mono=6.12.0.199', command: 'mono' });

/** The Python client's long test runs on its oldest supported version, and on the newest. */
export const oldestPython = forLongRun({ title: 'Python 3.9', spec: 'python=3.9.23', command: 'python3.9' });
export const newestPython = forLongRun({ title: 'Python 3.14', spec: 'python=3.14.8', command: 'python3.14' });

/** Checks the workflow for GitHub Actions. */
export const actionlint = condaProgram({ title: 'actionlint', spec: 'actionlint=1.7.12', command: 'actionlint' });

/** Lints, renders and installs the chart. */
export const helm = condaProgram({ title: 'Helm', spec: 'kubernetes-helm=4.2.0', command: 'helm' });

/** A cluster for the chart's long test. */
export const kubernetes = forLongRun({
  title: 'Kubernetes',
  spec: 'kubernetes-server=1.34.3 kubernetes-node=1.34.3 kubernetes-client=1.34.3 coredns=1.8.4',
  command: 'kubelet',
});

/** Compiles the released C libraries for every platform. */
export const zig = condaProgram({ title: 'zig', spec: 'zig=0.15.2', command: 'zig' });

/** The released C libraries for Linux are run with the oldest glibc that they support. */
export const oldestGlibcX64 = condaProgram({
  title: 'glibc 2.17 for x64',
  spec: 'sysroot_linux-64=2.17',
  command: 'ld-linux-x86-64.so.2',
  directory: 'x86_64-conda-linux-gnu/sysroot/lib64',
});
export const oldestGlibcArm64 = condaProgram({
  title: 'glibc 2.17 for ARM64',
  spec: 'sysroot_linux-aarch64=2.17',
  command: 'ld-linux-aarch64.so.1',
  directory: 'aarch64-conda-linux-gnu/sysroot/lib64',
});

/** The newest PostgreSQL that lic refuses for a new office. */
export const oldPostgres = condaProgram({ title: 'PostgreSQL 14', spec: 'postgresql=14.23', command: 'postgres' });
