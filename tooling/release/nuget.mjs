// The NuGet package of the binding for .NET, with the C libraries inside.
import { cpSync, existsSync, readFileSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { mono, oldestDotnetSdk } from '../ci/conda-programs.mjs';
import { manifestOf } from '../workspace/packages.mjs';
import { root, succeed } from '../workspace/process.mjs';
import { inTemporaryDirectory, write } from './files.mjs';
import { writeChangelog, writeManual } from './manual.mjs';

const sources = join(root, 'clients/dotnet');

/** For each platform of the C client: its runtime identifier in .NET, and the shared library in its archive. */
const natives = [
  { platform: 'linux-x64', runtime: 'linux-x64', library: 'lib/liblic.so' },
  { platform: 'linux-arm64', runtime: 'linux-arm64', library: 'lib/liblic.so' },
  { platform: 'windows-x64', runtime: 'win-x64', library: 'bin/lic.dll' },
  { platform: 'macos-arm64', runtime: 'osx-arm64', library: 'lib/liblic.dylib' },
  { platform: 'macos-x64', runtime: 'osx-x64', library: 'lib/liblic.dylib' },
];

/** Why the package can't be built. Empty if it can. */
export const missingForNuget = () => oldestDotnetSdk.missing() || mono.missing();

/**
 * Runs a build command of the .NET 8 SDK. It downloads nothing, sends nothing, and leaves no process behind.
 *
 * @param {string} home The directory for the SDK's own files, and for restored packages.
 * @param {readonly string[]} args
 */
export const buildWithDotnet = (home, args) =>
  succeed('env', [
    `DOTNET_CLI_HOME=${home}`,
    `NUGET_PACKAGES=${join(home, 'packages')}`,
    'DOTNET_CLI_TELEMETRY_OPTOUT=1',
    'DOTNET_CLI_WORKLOAD_UPDATE_NOTIFY_DISABLE=true',
    'DOTNET_GENERATE_ASPNET_CERTIFICATE=0',
    'DOTNET_NOLOGO=1',
    'DOTNET_SYSTEM_GLOBALIZATION_INVARIANT=1',
    'DOTNET_TieredPGO=0',
    oldestDotnetSdk.path,
    ...args,
    '--configuration=Release',
    '--disable-build-servers',
    '-maxCpuCount:1',
    '-warnAsError',
    `-p:TargetFrameworkRootPath=${join(mono.prefix, 'lib/mono/xbuild-frameworks')}`,
    `-p:FrameworkPathOverride=${join(mono.prefix, 'lib/mono/4.8-api')}`,
  ]);

/**
 * Packs the binding with the libraries from the C client's archives in `directory`. Resolves to the paths written:
 * none if a tool or an archive is missing.
 *
 * @param {string} directory
 */
export const packNuget = async (directory) => {
  const { version } = manifestOf(root);
  /** @param {string} platform */
  const archiveOf = (platform) => resolve(directory, `lic-c-${version}-${platform}.tar.gz`);
  // A package without one of the libraries would fail only at a customer.
  if (missingForNuget() !== '' || !natives.every(({ platform }) => existsSync(archiveOf(platform)))) return [];
  await inTemporaryDirectory(async (work) => {
    const files = join(work, 'files');
    for (const { platform, runtime, library } of natives) {
      await succeed('tar', ['-xzf', archiveOf(platform), '-C', work]);
      const tree = join(work, basename(archiveOf(platform), '.tar.gz'));
      write(join(files, 'runtimes', runtime, 'native', basename(library)), readFileSync(join(tree, library)));
      cpSync(join(tree, 'THIRD-PARTY-LICENSES'), join(files, 'THIRD-PARTY-LICENSES', `${runtime}.txt`));
    }
    cpSync(join(root, 'LICENSE'), join(files, 'LICENSE'));
    writeChangelog(files);
    writeManual(sources, files);
    const outputs = ['--artifacts-path', join(work, 'artifacts'), '--output', resolve(directory)];
    await buildWithDotnet(work, ['pack', join(sources, 'Lic'), `-p:LicPackageFiles=${files}`, ...outputs]);
  });
  return [join(directory, `Lic.Client.${version}.nupkg`)];
};
