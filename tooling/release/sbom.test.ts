import { readFileSync, writeFileSync } from 'node:fs';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { expect, it, onTestFinished, vi } from 'vitest';
import { publishedDirectories } from '../workspace/packages.mjs';
import { sha256Of } from './files.mjs';
import { componentsOf, noticesOf, writeSbom } from './sbom.mjs';
import { missingForServiceHost } from './service-host.mjs';

/** The first version of each package without a known vulnerability, and the latest advisory for older ones. */
const fixedIn = {
  ws: { version: '8.21.0', advisory: 'GHSA-96hv-2xvq-fx4p' },
  'node-forge': { version: '1.4.0', advisory: 'CVE-2026-33896' },
};

const numbersOf = (version: string): readonly number[] => version.split('.').map((part) => Number.parseInt(part, 10));

function isAtLeast(version: string, least: string): boolean {
  const [is, wanted] = [numbersOf(version), numbersOf(least)];
  const at = is.findIndex((number, index) => number !== wanted[index]);
  return at === -1 || (is[at] ?? 0) > (wanted[at] ?? 0);
}

it('no published package depends on a version with a known vulnerability', () => {
  const components = componentsOf(publishedDirectories());
  for (const [name, { version: least, advisory }] of Object.entries(fixedIn)) {
    const versions = components.filter((one) => one.name === name).map(({ version }) => version);
    expect(versions, name).not.toEqual([]);
    expect(
      versions.filter((version) => !isAtLeast(version, least)),
      `${name} before ${least}: ${advisory}`,
    ).toEqual([]);
  }
});

it('no published package depends on a test tool', () => {
  const names = componentsOf(publishedDirectories()).map(({ name }) => name);
  expect(names.filter((name) => /playwright|axe-core|vitest|fast-check|smtp-server/.test(name))).toEqual([]);
});

it('the notices have a license text whose file is named UNLICENSE', () => {
  const driver = componentsOf(publishedDirectories()).filter(({ name }) => name === 'postgres');
  expect(noticesOf(driver)).toContain('released into the public domain');
});

it('the bill of materials names every package with its license, and the origin of Node and of C code', async () => {
  await using directory = await TemporaryDirectory.make();
  const file = directory.at('lic.cdx.json');
  const archive = directory.at('openssl-3.5.99.tar.gz');
  writeFileSync(archive, 'sources');
  vi.stubEnv('LIC_C_SOURCES', directory.path);
  onTestFinished(() => void vi.unstubAllEnvs());
  const openssl = {
    name: 'openssl',
    version: '3.5.99',
    sha256: sha256Of(archive),
    origin: expect.stringContaining('supplied'),
  };
  const node = { name: 'node', version: '26.1.0', arch: 'x64', sha256: 'ab'.repeat(32), origin: 'its makers' };
  writeSbom(file, [
    { ...node, platform: 'linux' },
    { ...node, platform: 'win32' },
  ]);
  const { components } = JSON.parse(readFileSync(file, 'utf8')) as { components: readonly Record<string, unknown>[] };
  expect(components).toContainEqual(
    expect.objectContaining({ name: '@noble/hashes', purl: expect.stringMatching(/^pkg:npm\/%40noble\/hashes@\d/) }),
  );
  expect(components.filter(({ licenses }) => licenses === undefined)).toEqual([]);
  for (const { name, version, sha256, origin } of [openssl, node])
    expect(components.find((one) => one.name === name)).toMatchObject({
      version,
      hashes: [{ content: sha256 }],
      properties: expect.arrayContaining([{ name: 'lic:origin', value: origin }]),
    });
  const pins = readFileSync(new URL('../ci/conda-programs.mjs', import.meta.url), 'utf8');
  expect(components.find(({ name }) => name === 'zig-compiler-rt')?.version).toBe(/'zig=([\d.]+)/.exec(pins)?.[1]);
  const inServiceHost = components.filter((one) => JSON.stringify(one).includes('lic-service-host.exe'));
  const runtime = { name: 'mingw-w64', version: expect.stringMatching(/^\d+\.\d+\.\d+$/) };
  expect(inServiceHost).toMatchObject(missingForServiceHost() === '' ? [runtime] : []);
  expect(new Set(components.map((one) => one['bom-ref'])).size).toBe(components.length);
});
