import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { copyFile, cp, readFile, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { createInterface } from 'node:readline';
import type { Writable } from 'node:stream';
import {
  bindingFeatures,
  compileCpp,
  compileFortran,
  dotnet,
  dotnetProgram,
  missingFor,
} from '@lic/support/bindings-build';
import { needs } from '@lic/support/built-once';
import { installedC } from '@lic/support/c-build';
import { slowProfileSetting } from '@lic/support/patient-profile';
import { products } from '@lic/support/products';
import { inRepository } from '@lic/support/repository';
import { runLic } from '@lic/support/run-lic';
import { outputOf } from '@lic/support/shell';
import { TriadUnderTest } from '@lic/support/triad-under-test';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { trial } from './c/licenses.ts';

const timeout = 600_000;
let triad: TriadUnderTest;

beforeAll(async () => {
  // With long timeouts, the compilers can't cause a failover.
  triad = await TriadUnderTest.start(bindingFeatures, [slowProfileSetting], 'tls');
}, timeout);
afterAll(() => triad?.[Symbol.asyncDispose]());

const inTemporary = (name: string): string => `${triad.directory}/${name}`;
const revoke = (id: string) => runLic(['revoke', id, '--reason', 'for a test', '--dir', triad.triadPath]);

/** Runs a program as a product. It may print `revoke ID`; `onLine` gets its other lines, and its input. */
async function run(
  [program = '', ...args]: readonly string[],
  onLine?: (line: string, input: Writable) => Promise<void>,
) {
  const env = { ...process.env, LIC_SERVERS: triad.addresses('tls').join(), LIC_VENDOR_KEY: triad.vendorKey };
  const child = spawn(program, args, { env: { ...env, XDG_CONFIG_HOME: inTemporary('config') } });
  const closed = once(child, 'close');
  const lines: string[] = [];
  const errors: string[] = [];
  child.stderr.on('data', (text) => errors.push(String(text)));
  for await (const line of createInterface({ input: child.stdout })) {
    lines.push(line);
    if (line.startsWith('revoke ')) await revoke(line.slice('revoke '.length));
    else await onLine?.(line, child.stdin);
  }
  await closed;
  return { code: child.exitCode, lines, stderr: errors.join('') };
}

/** After a test program has printed `holder`, checks whom its seat is for, and lets it continue. */
async function checkHolder(line: string, input: Writable): Promise<void> {
  if (line !== 'holder') return;
  const { grants } = await triad.status();
  input.write('\n');
  expect(grants).toContainEqual(expect.objectContaining({ user: 'bob', project: 'apollo', label: 'trace-1' }));
}

/** The program in a binding's README. */
async function readmeProgram(directory: string, language: string): Promise<string> {
  const readme = await readFile(inRepository(`clients/${directory}/README.md`), 'utf8');
  return new RegExp(`\`\`\`${language}\\n(.*?)\`\`\``, 's').exec(readme)?.[1] ?? '';
}

async function savedProgram(directory: string, language: string, file: string): Promise<string> {
  await writeFile(inTemporary(file), (await readmeProgram(directory, language)).replace('ed25519:…', triad.vendorKey));
  return inTemporary(file);
}

const passed = { code: 0, lines: expect.arrayContaining(['passed']), stderr: '' };

describe('C++', { timeout }, () => {
  const sources = [
    'clients/cpp/examples/hold.cpp',
    'clients/cpp/tests/license_key.cpp',
    'clients/cpp/tests/on_a_triad.cpp',
    'clients/cpp/tests/without_servers.cpp',
  ];

  it('runs the program of its README, and passes its tests under the sanitizers', async ({ skip }) => {
    skip(missingFor.cpp() !== '', missingFor.cpp());
    const readme = await compileCpp(await savedProgram('cpp', 'cpp', 'product.cpp'), inTemporary('product'));
    expect(await run([readme])).toEqual({ code: 0, lines: ['working with compare 12.0'], stderr: '' });
    const sanitizers = ['-fsanitize=address,undefined', '-fno-sanitize-recover=all'];
    const tests = await compileCpp(inRepository('clients/cpp/tests/on_a_triad.cpp'), inTemporary('tests'), sanitizers);
    expect(await run([tests, triad.vendorKey, inTemporary('cpp.borrow')], checkHolder)).toEqual(passed);
  });

  it("passes clang-format and clang-tidy with the C client's settings", async ({ skip }) => {
    skip(needs('clang-format', 'clang-tidy') !== '', needs('clang-format', 'clang-tidy'));
    const format = ['clang-format', '--style=file:clients/c/.clang-format', '--dry-run', '--Werror', ...sources];
    expect(await outputOf(format, inRepository('.'))).toBe('');
    // These checks look at every name in the standard library, which would take most of the time.
    const slow = '--checks=-bugprone-reserved-identifier,-cert-dcl37-c,-cert-dcl51-cpp,-readability-identifier-naming';
    // The static analyzer is slow too.
    const checks = process.env.LIC_LONG === '1' ? slow : `${slow},-clang-analyzer-*`;
    const tidy = ['clang-tidy', '--quiet', '--config-file=clients/c/.clang-tidy', '--header-filter=lic\\.hpp'];
    expect(
      await outputOf([...tidy, checks, ...sources, '--', '-std=c++17', '-Iclients/c/include'], inRepository('.')),
    ).toBe('');
  });
});

describe('C#', { timeout }, () => {
  it('builds without a warning of the analyzers, and passes its tests, which include its README', async ({ skip }) => {
    skip(missingFor.dotnet() !== '', missingFor.dotnet());
    const args = [triad.vendorKey, inTemporary('dotnet.borrow'), trial.vendorKey, trial.path];
    const outcome = await run([...(await dotnetProgram('Tests')), ...args], checkHolder);
    expect(outcome).toEqual(passed);
    expect(outcome.lines[0]).toBe('working with compare 12.0');
    const statements = (await readmeProgram('dotnet', 'csharp')).split('\n\n').at(-1) ?? '';
    const tests = await readFile(inRepository('clients/dotnet/Tests/Program.cs'), 'utf8');
    expect(tests).toContain(statements.replaceAll(/^(?=.)/gm, '    '));
  });

  it.for(['liblic.so', 'liblic.so.0'])('finds %s beside the program', async (name, { skip }) => {
    skip(missingFor.dotnet() !== '', missingFor.dotnet());
    const shipped = inTemporary(`with-${name}`);
    await cp(dirname((await dotnetProgram('Hold')).at(-1) ?? ''), shipped, { recursive: true });
    await copyFile(`${await installedC()}/lib/liblic.so`, `${shipped}/${name}`);
    expect((await run([...dotnet, `${shipped}/Hold.dll`, 'absent'])).stderr).toContain('UNKNOWN_FEATURE');
  });

  it('passes dotnet format', async ({ skip }) => {
    skip(missingFor.dotnet() !== '', missingFor.dotnet());
    const format = [...dotnet, 'format', 'whitespace', '--folder', '--verify-no-changes'];
    expect(await outputOf(format, inRepository('clients/dotnet'))).toBe('');
  });
});

describe('Fortran', { timeout }, () => {
  it('runs the program of its README', async ({ skip }) => {
    skip(missingFor.fortran() !== '', missingFor.fortran());
    const readme = await compileFortran(await savedProgram('fortran', 'fortran', 'solver.f90'), inTemporary('solver'));
    expect(await run([readme])).toEqual({ code: 0, lines: ['solving on 6 cores'], stderr: '' });
  });

  it('serves OpenMP threads, with floating-point traps', async ({ skip }) => {
    skip(missingFor.fortran() !== '', missingFor.fortran());
    const options = ['-fopenmp', '-ffpe-trap=invalid,zero,overflow,underflow'];
    const source = inRepository('clients/fortran/tests/openmp.f90');
    expect(await run([await compileFortran(source, inTemporary('openmp'), options)])).toEqual(passed);
  });

  it('serves a service', async ({ skip }) => {
    skip(missingFor.fortran() !== '', missingFor.fortran());
    const program = await compileFortran(inRepository('clients/fortran/tests/service.f90'), inTemporary('service'));
    expect(await run([program], checkHolder)).toEqual(passed);
  });

  it.for([
    'lic.f90',
    'hold.f90',
    'tests/license_key.f90',
    'tests/openmp.f90',
    'tests/service.f90',
    'tests/without_servers.f90',
  ])('%s is formatted as findent does it', async (name, { skip }) => {
    skip(needs('findent') !== '', needs('findent'));
    const formatted = await outputOf(['sh', '-c', `findent -i2 -k2 -Rr <${name}`], inRepository('clients/fortran'));
    expect(await readFile(inRepository(`clients/fortran/${name}`), 'utf8')).toBe(formatted);
  });
});

const ofBindings = products.filter(({ language }) => ['C++', 'C#', 'Fortran'].includes(language));
it.for(ofBindings)(
  'the product in $language reports a denial, and a revoked seat',
  { timeout },
  async (product, { skip }) => {
    skip(product.missing() !== '', product.missing());
    const command = await product.command();
    expect(await run([...command, 'absent'])).toEqual({
      code: 1,
      lines: [],
      stderr: expect.stringContaining('UNKNOWN_FEATURE'),
    });
    const outcome = await run([...command, 'one'], async (line, input) => {
      if (line.startsWith('granted')) input.write('\n');
      else if (line === 'holding') {
        for (const { id } of (await triad.status()).grants) await revoke(id);
        input.write('\n');
      } else input.end();
    });
    expect(outcome).toMatchObject({ code: 3, stderr: '' });
    expect((await triad.status()).grants).toEqual([]);
  },
);
