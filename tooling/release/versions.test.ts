import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { spawnSync } from '@lic/support/children';
import { expect, test } from 'vitest';
import { manifestOf } from '../workspace/packages.mjs';
import { root } from '../workspace/process.mjs';
import { sourceFiles } from '../workspace/source-files.mjs';
import { chartManifest, chartVersions } from './helm-chart.mjs';
import { javaVersions } from './java-client.mjs';
import { missingCommit, versions } from './versions.mjs';

/** Where the sources declare the number of each column: a part of the path, and a pattern that ends with the number. */
const declarations = {
  'Client protocol': ['packages/protocol/src', 'const protocolVersions = . min: [0-9]+, max: [0-9]+'],
  'Peer protocol': ['packages/server-app/src', 'const peerProtocolVersion = [0-9]+'],
  'Ledger version': ['packages/core/src', 'const ledgerVersions = . min: [0-9]+, max: [0-9]+'],
  'Ledger snapshot': ['packages/core/src', 'const snapshotFormats = .*current: [0-9]+'],
  'Log segments': ['packages/consensus/src/log', 'const formatVersion = [0-9]+'],
  'Backup file': ['/backup-file.ts', 'const format = [0-9]+'],
} as const;

/** The sources whose path contains `part`, in a commit, or else in the working tree. A commit gives only the matches. */
function textOf([part, pattern]: readonly [string, string], commit: string | undefined): string {
  if (commit === undefined) {
    const paths = sourceFiles().filter((path) => path.includes(part));
    return paths.map((path) => readFileSync(join(root, path), 'utf8')).join('\n');
  }
  const args = ['grep', '-hoE', pattern, commit, '--', `*${part}*`];
  return spawnSync('git', args, { cwd: root, encoding: 'utf8', timeout: 60_000 }).stdout;
}

/** The number at the end of the pattern's first match. */
function declared(where: readonly [string, string], commit: string | undefined): string {
  const [match = ''] = new RegExp(where[1]).exec(textOf(where, commit)) ?? [];
  return /[\d.]+$/.exec(match)?.[0] ?? 'none';
}

test.for(versions)(
  'docs/reference/versions.md has the formats of $version',
  { tags: 'slow' },
  ({ commit, formats }, { skip }) => {
    if (commit !== undefined) skip(missingCommit(commit) !== '', missingCommit(commit));
    const inSources = Object.entries(declarations).map(([column, where]) => [column, declared(where, commit)]);
    expect(formats).toEqual(Object.fromEntries(inSources));
  },
);

test('the table has the current version, and a commit for every version but the last', () => {
  expect(versions.map(({ version }) => version)).toContain(manifestOf(root).version);
  expect(versions.filter(({ commit }) => commit === undefined)).toEqual(versions.slice(-1));
});

test('the tests of released programs use the commits of the table', () => {
  const source = readFileSync(join(root, 'labs/support/src/releases.ts'), 'utf8');
  const listed = [...source.matchAll(/version: '(.+?)',\s+commit: '(\w{7})/g)];
  expect(versions.slice(0, -1)).toMatchObject(listed.map(([, version, commit]) => ({ version, commit })));
});

test('the C client has the version of the packages', { tags: 'slow' }, () => {
  expect(declared(['clients/c/include/lic.h', 'define LIC_VERSION "[0-9.]+'], undefined)).toBe(
    manifestOf(root).version,
  );
});

test('the Java client has the version of the packages', () => {
  for (const [path, pattern] of javaVersions)
    expect(pattern.exec(readFileSync(path, 'utf8'))?.[0], path).toBe(manifestOf(root).version);
});

test('the Python client has the version of the packages', () => {
  const python = declared(['clients/python/lic_client/_version.py', '__version__ = "[0-9.]+'], undefined);
  expect(python).toBe(manifestOf(root).version);
});

test('the binding for .NET has the version of the packages', () => {
  expect(declared(['clients/dotnet/Lic/Lic.csproj', '<Version>[0-9.]+'], undefined)).toBe(manifestOf(root).version);
});

test('the Helm chart and its image have the version of the packages', () => {
  const { version } = manifestOf(root);
  expect(readFileSync(chartManifest, 'utf8').match(chartVersions)).toEqual([version, version]);
});
