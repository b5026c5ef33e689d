// Builds the programs that use the C client from C++, C# and Fortran. Every warning is an error.
import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { builtOnce } from './built-once.ts';
import { installedC, missingForC } from './c-build.ts';
import { inTool } from './cache.ts';
import { inRepository } from './repository.ts';
import { outputOf } from './shell.ts';

const dotnetRoot = inTool('dotnet', 'lib/dotnet');

/** The reasons for skipping each language's tests. Empty if its tools are installed. */
export const missingFor = {
  cpp: (): string => missingForC('c++'),
  fortran: (): string => missingForC('gfortran'),
  dotnet: (): string => missingForC() || (existsSync(dotnetRoot) ? '' : "needs conda-forge's dotnet-sdk"),
};

/** The features that the test programs of the bindings expect. */
export const bindingFeatures = [
  { name: 'compare', count: 1 },
  { name: 'solve', count: 6, supportedUntil: '2026-12-31' },
  { name: 'one', count: 1 },
  {
    name: 'many',
    count: 5,
    vendorData: 'größe',
    expiresAt: '2999-12-31',
    borrow: { longestSeconds: 7200, countMax: 2 },
  },
  { name: 'render', count: 100, metered: 'once' },
].map((feature) => ({ version: '12.0', ...feature }));

/** The options of a compiler that link the installed C client. */
async function linkedWithC(): Promise<readonly string[]> {
  const prefix = await installedC();
  return [`-I${prefix}/include`, `-L${prefix}/lib`, '-llic', `-Wl,-rpath,${prefix}/lib`];
}

/** Compiles a C++ file, and resolves to `program`. */
export async function compileCpp(source: string, program: string, options: readonly string[] = []): Promise<string> {
  const warnings = ['-Wall', '-Wextra', '-Wpedantic', '-Wconversion', '-Wshadow', '-Werror'];
  await outputOf(['c++', '-std=c++17', ...warnings, ...options, source, ...(await linkedWithC()), '-o', program]);
  return program;
}

/** Compiles a Fortran file with the module `lic`, and resolves to `program`. */
export async function compileFortran(
  source: string,
  program: string,
  options: readonly string[] = [],
): Promise<string> {
  const warnings = ['-Wall', '-Wextra', '-Wimplicit-interface', '-pedantic', '-Werror', '-fcheck=all'];
  const sources = [inRepository('clients/fortran/lic.f90'), source];
  const command = [
    'gfortran',
    '-std=f2018',
    '-O1',
    ...warnings,
    ...options,
    ...sources,
    ...(await linkedWithC()),
    '-o',
    program,
  ];
  await outputOf(command, dirname(program));
  return program;
}

/** The command line of the SDK's `dotnet`, which sends nothing anywhere, and writes nothing into the user's home. */
export const dotnet = [
  'env',
  `DOTNET_CLI_HOME=${inRepository('node_modules/.cache/dotnet-home')}`,
  'DOTNET_CLI_TELEMETRY_OPTOUT=1',
  'DOTNET_CLI_WORKLOAD_UPDATE_NOTIFY_DISABLE=true',
  'DOTNET_GENERATE_ASPNET_CERTIFICATE=0',
  'DOTNET_NOLOGO=1',
  'DOTNET_SYSTEM_GLOBALIZATION_INVARIANT=1',
  'DOTNET_EnableDiagnostics=0',
  'DOTNET_LTTNG=0',
  'DOTNET_TieredPGO=0',
  join(dotnetRoot, 'dotnet'),
] as const;

/** Builds the .NET projects, with their analyzers. Resolves to the command line of one of the programs. */
export async function dotnetProgram(name: 'Hold' | 'LicenseKey' | 'Tests'): Promise<readonly string[]> {
  const built = await builtOnce('dotnet', ['clients/dotnet'], (directory) => {
    const options = ['-c', 'Release', '-warnaserror', '-m:1', '--disable-build-servers', '--artifacts-path', directory];
    return outputOf([...dotnet, 'build', ...options], inRepository('clients/dotnet'));
  });
  const [env, ...rest] = dotnet;
  return [
    env,
    `LD_LIBRARY_PATH=${await installedC()}/lib`,
    ...rest,
    join(built, 'bin', name, 'release', `${name}.dll`),
  ];
}

/** The command line of the example product in C++. */
export async function cppProduct(): Promise<readonly string[]> {
  const build = (directory: string) =>
    compileCpp(inRepository('clients/cpp/examples/hold.cpp'), join(directory, 'hold'), ['-O1']);
  return [join(await builtOnce('cpp', ['clients/cpp/examples', 'clients/c'], build), 'hold')];
}

/** The command line of the example product in Fortran. */
export async function fortranProduct(): Promise<readonly string[]> {
  const build = (directory: string) =>
    compileFortran(inRepository('clients/fortran/hold.f90'), join(directory, 'hold'));
  return [join(await builtOnce('fortran', ['clients/fortran', 'clients/c'], build), 'hold')];
}
