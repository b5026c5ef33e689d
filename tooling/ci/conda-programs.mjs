// Programs from conda-forge that some tests need. This module runs before anything is installed, so it imports only
// Node's built-in modules.
import { existsSync, rmdirSync } from 'node:fs';
import { join } from 'node:path';
import { pinnedTool, run } from './installer.mjs';

/**
 * @typedef {object} CondaProgram
 * @property {string} title
 * @property {string} spec The packages for micromamba, with spaces between them.
 * @property {string} command
 * @property {string} [name] The tool's name, if it is not that of the command.
 * @property {string} [directory] Where the package puts the command.
 * @property {'win-64'} [platform]
 */

/** @param {CondaProgram} program */
const condaProgram = ({ title, spec, command, name = command, platform, directory = 'bin' }) => {
  const args = ['create', '--yes', '--override-channels', '--channel', 'conda-forge', ...spec.split(' ')];
  if (platform !== undefined) args.push('--platform', platform);
  const tool = pinnedTool({ title, name, inputs: args }, async (prefix) => {
    // micromamba wants to make the directory itself.
    rmdirSync(prefix);
    await run('micromamba', [...args, '--prefix', prefix]);
  });
  const path = join(tool.prefix, directory, command);
  /** The reason for skipping the program's tests. Empty if it is installed. */
  const missing = () =>
    existsSync(path) ? '' : `needs ${title}: node tooling/ci/tools.mjs ${name}, with micromamba on the PATH`;
  return { ...tool, path, missing };
};

/** A program that only `npm run test:long` needs. @type {typeof condaProgram} */
const forLongRun = (program) => ({ ...condaProgram(program), isForLongRun: true });

/** The long run has the short tests on the versions between the oldest supported Node and the one in releases. */
export const node22 = forLongRun({ title: 'Node 22', spec: 'nodejs=22.22.3', name: 'node22', command: 'node' });
export const node24 = forLongRun({ title: 'Node 24', spec: 'nodejs=24.16.0', name: 'node24', command: 'node' });

/** Its HTTP parser stops in another way than that of the Node in releases. */
export const earlierNode26 = forLongRun({
  title: 'Node 26.10',
  spec: 'nodejs=26.10.0',
  name: 'node26.10',
  command: 'node',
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
  name: 'static-openssl',
  command: 'libssl.a',
  directory: 'lib',
});

/** From 8.20 on, libcurl ends its lookups in another way than Debian's. */
export const newestCurl = forLongRun({
  title: 'libcurl 8.23',
  spec: 'libcurl=8.23.0',
  name: 'libcurl',
  command: 'curl-config',
});

/** For an MPI program that uses the C client. */
export const mpich = forLongRun({ title: 'MPICH', spec: 'mpich=5.0.2', name: 'mpich', command: 'mpiexec' });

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

/** It replaces more of the standard library than Debian's gevent. */
export const newestGevent = condaProgram({
  title: 'gevent 26.4',
  spec: 'gevent=26.4.0 python=3.11.17',
  name: 'gevent',
  command: 'python',
});

/** Checks the workflow for GitHub Actions. */
export const actionlint = condaProgram({ title: 'actionlint', spec: 'actionlint=1.7.12', command: 'actionlint' });

/** Lints, renders and installs the chart. */
export const helm = condaProgram({ title: 'Helm', spec: 'kubernetes-helm=4.2.0', command: 'helm' });

/** A cluster for the chart's long test. */
export const kubernetes = forLongRun({
  title: 'Kubernetes',
  spec: 'kubernetes-server=1.34.3 kubernetes-node=1.34.3 kubernetes-client=1.34.3 coredns=1.8.4',
  name: 'kubernetes',
  command: 'kubelet',
});

/** Compiles the released C libraries for every platform. */
export const zig = condaProgram({ title: 'zig', spec: 'zig=0.15.2', command: 'zig' });

/** The released C libraries for Linux are run with the oldest glibc that they support. */
export const oldestGlibcX64 = condaProgram({
  title: 'glibc 2.17 for x64',
  spec: 'sysroot_linux-64=2.17',
  name: 'glibc-x64',
  command: 'ld-linux-x86-64.so.2',
  directory: 'x86_64-conda-linux-gnu/sysroot/lib64',
});
export const oldestGlibcArm64 = condaProgram({
  title: 'glibc 2.17 for ARM64',
  spec: 'sysroot_linux-aarch64=2.17',
  name: 'glibc-arm64',
  command: 'ld-linux-aarch64.so.1',
  directory: 'aarch64-conda-linux-gnu/sysroot/lib64',
});

/** The executable is run with the versions of glibc and of GCC's libraries that RHEL 8 has. */
export const rhel8Libraries = forLongRun({
  title: "glibc 2.28 with GCC 8's libraries",
  spec: 'sysroot_linux-64=2.28 libstdcxx-ng=8.5.0 libgcc-ng=8.5.0',
  name: 'rhel8-libraries',
  command: 'ld-linux-x86-64.so.2',
  directory: 'x86_64-conda-linux-gnu/sysroot/lib64',
});

/** The newest PostgreSQL that lic refuses for a new office. */
export const oldPostgres = condaProgram({
  title: 'PostgreSQL 14',
  spec: 'postgresql=14.23',
  name: 'postgres14',
  command: 'postgres',
});
