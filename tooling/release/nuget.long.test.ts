import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { bindingFeatures, dotnet } from '@lic/support/bindings-build';
import { installedC, missingForC } from '@lic/support/c-build';
import { fromChild } from '@lic/support/children';
import { slowProfileSetting } from '@lic/support/patient-profile';
import { inRepository } from '@lic/support/repository';
import { runLic } from '@lic/support/run-lic';
import { outputOf } from '@lic/support/shell';
import { TriadUnderTest } from '@lic/support/triad-under-test';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { mono, oldestDotnetSdk } from '../ci/conda-programs.mjs';
import { manifestOf } from '../workspace/packages.mjs';
import { missingForCLibraries, packCClient } from './c-client.mjs';
import { write, writeJson } from './files.mjs';
import { buildWithDotnet, missingForNuget, packNuget } from './nuget.mjs';

/** The libraries of a release take minutes to build, so only the long run packs them. */
const isLong = process.env.LIC_LONG === '1';
const missing = missingForNuget() || (isLong ? missingForCLibraries() : missingForC());
const { version } = manifestOf(inRepository('.'));

let triad: TriadUnderTest;
const at = (...names: string[]): string => join(triad.directory, ...names);

/** Writes the archives of all platforms, of which only this machine's has a real library. */
async function packStandIns(directory: string): Promise<void> {
  const library = readFileSync(join(await installedC(), 'lib/liblic.so'));
  const files = {
    'linux-x64': 'lib/liblic.so',
    'linux-arm64': 'lib/liblic.so',
    'windows-x64': 'bin/lic.dll',
    'macos-arm64': 'lib/liblic.dylib',
    'macos-x64': 'lib/liblic.dylib',
  };
  for (const [platform, file] of Object.entries(files)) {
    const name = `lic-c-${version}-${platform}`;
    write(at(name, file), platform === `linux-${process.arch}` ? library : platform);
    write(at(name, 'THIRD-PARTY-LICENSES'), platform);
    await outputOf(['tar', '-czf', join(directory, `${name}.tar.gz`), name], at());
  }
}

beforeAll(async () => {
  if (missing !== '') return;
  // With long timeouts, the compilers can't cause a failover.
  triad = await TriadUnderTest.start(
    [...bindingFeatures, { name: 'spare', version: '1.0', count: 3 }],
    [slowProfileSetting],
    'tls',
  );
  const trial = [{ name: 'one', version: '12.0', count: 1, days: 30 }];
  writeJson(at('trial.json'), { vendor: 'acme', licensee: 'Trial', servers: [], features: trial });
  await runLic(['sign', at('trial.json'), '--key', at('triad/vendor/vendor.key'), '-o', at('trial.lic')]);

  mkdirSync(at('release'));
  await (isLong ? packCClient : packStandIns)(at('release'));
  await packNuget(at('release'));
  for (const name of ['Vendor', 'Tests/Program.cs', 'nuget.config'])
    cpSync(inRepository(`clients/dotnet/${name}`), at(name), { recursive: true });
  for (const project of ['Product', 'Host'])
    await buildWithDotnet(at('home'), ['build', at('Vendor', project), '--source', at('release')]);
}, 1_200_000);
afterAll(() => triad?.[Symbol.asyncDispose]());
beforeEach(({ skip }) => skip(missing !== '', missing));

/** Runs a program with the customer's setting, and revokes the grants that it asks for. Resolves to its other lines. */
async function run([program = '', ...args]: readonly string[], setting = triad.addresses('tls').join()) {
  const env = { ...process.env, LIC_SERVERS: setting, LIC_VENDOR_KEY: triad.vendorKey };
  const child = spawn(program, args, { env, cwd: at() });
  child.stdin.end();
  const lines: string[] = [];
  const revocations: Promise<unknown>[] = [];
  for (const input of [child.stdout, child.stderr])
    createInterface({ input }).on('line', (line) => {
      if (!line.startsWith('revoke ')) lines.push(line);
      else revocations.push(runLic([...line.split(' '), '--reason', 'for a test', '--dir', triad.triadPath]));
    });
  const ended = await fromChild(child, 'the exit', once(child, 'close'));
  await Promise.all(revocations);
  expect(ended, lines.join('\n')).toEqual([0, null]);
  return lines;
}

it('has the libraries of five platforms with their license texts, its manual, and no dependency', () => {
  const restored = at('home/packages/lic.client', version);
  expect(readdirSync(restored, { recursive: true })).toEqual(
    expect.arrayContaining([
      'runtimes/linux-x64/native/liblic.so',
      'runtimes/linux-arm64/native/liblic.so',
      'runtimes/win-x64/native/lic.dll',
      'runtimes/osx-arm64/native/liblic.dylib',
      'runtimes/osx-x64/native/liblic.dylib',
      'lib/net8.0/Lic.Client.xml',
      'lib/net48/Lic.Client.xml',
      'THIRD-PARTY-LICENSES/win-x64.txt',
      'LICENSE',
      'README.md',
    ]),
  );
  expect(readdirSync(at('home/packages'))).toEqual(['lic.client']);
  expect(readdirSync(at('Vendor/Product/bin/Release/net48'))).toContain('lic.dll');
});

it('is not made without the C libraries', async () => {
  expect(await packNuget(at('Vendor'))).toEqual([]);
});

describe.for([
  { name: '.NET 8', runtime: [...dotnet.slice(0, -1), oldestDotnetSdk.path], target: 'net8.0', extension: 'dll' },
  { name: '.NET 10', runtime: [...dotnet, '--roll-forward', 'Major'], target: 'net8.0', extension: 'dll' },
  { name: 'Mono', runtime: [mono.path], target: 'net48', extension: 'exe' },
])("a vendor's product on $name", ({ runtime, target, extension }) => {
  const built = (project: string) => at('Vendor', project, 'bin/Release', target, `${project}.${extension}`);
  const host = (...plugIns: string[]) => [...runtime, built('Host'), built('Product'), ...plugIns];

  it("passes the binding's tests", async () => {
    expect(await run([...runtime, built('Product'), triad.vendorKey, at('größe.borrow')])).toContain('passed');
  });

  // There is one seat, so each plug-in gets it only if the unloading of the previous one has given it back.
  it.for([
    { source: 'trial', setting: '' },
    { source: 'file', setting: './trial.lic' },
    { source: 'server', setting: undefined },
  ])('holds a seat from a $source until it is unloaded', async ({ source, setting }) => {
    const cycle = [`holds from ${source}`, 'unloaded'];
    expect(await run(host('Holds', 'Holds'), setting)).toEqual([...cycle, ...cycle]);
  });

  it('finds its library if the host id is its first call', async () => {
    expect(await run(host('ShowsTheHostId'))).toEqual([expect.stringMatching(/^\S+$/), 'unloaded']);
  });

  it('cancels an activation, and is unloaded during another', async () => {
    expect(await run(host('WaitsForTheVendor'))).toEqual(['Canceled', 'unloaded']);
  });

  it('is unloaded during a wait and during a callback, and may end the process in a callback', async () => {
    const lines = await run(host('WaitsInTheQueue', 'StaysInItsCallback', 'Holds', 'ExitsInItsCallback'));
    expect(lines).toEqual(['unloaded', 'the callback returns', 'unloaded', 'holds from server', 'unloaded']);
  });
});
