import { join } from 'node:path';
import { releases } from '@lic/support/releases';
import { expect, test } from 'vitest';
import { inTemporaryDirectory, write, writeJson } from '../release/files.mjs';
import { missingCommit } from '../release/versions.mjs';
import { root } from '../workspace/process.mjs';
import { breakingChanges, checkOut } from './entry-points.ts';

/** Differences that stay, each with the reason. */
const accepted: Record<string, readonly string[]> = {
  '0.0.0': [
    // Since 0.1.0 an administrative request may carry a signature instead of the token.
    '@lic/protocol.adminSchema.token may be absent',
    // These affect only a program that implements `VirtualWorld` itself instead of calling `createVirtualWorld`.
    'VirtualRuntime.work is required',
    'VirtualRuntime.workLeftMs is required',
  ],
  // These affect only a program that implements `Ledger` itself instead of calling `createLedger`.
  '0.1.0': [
    'Ledger.acknowledgements is required',
    'Ledger.groupsOf is required',
    'Ledger.shownDenial is required',
    'Ledger.snapshotFor is required',
    'Ledger.superseded is required',
    'LedgerSummary.isYielding is required',
  ],
};

/** Each release was compared with those before it, so CI compares only the newest. */
const compared = process.env.LIC_LONG === '1' ? releases : releases.slice(-1);

test.for(compared)('a program written against $version still compiles', async ({ version, commit }, { skip }) => {
  skip(missingCommit(commit) !== '', missingCommit(commit));
  await inTemporaryDirectory(async (directory) => {
    expect(breakingChanges(checkOut(commit, directory), root)).toEqual(accepted[version] ?? []);
  });
});

test('the comparison finds the options that 0.1.0 made required in @lic/sockets/node', { tags: 'long' }, async ({
  skip,
}) => {
  skip(missingCommit('2bdd233') !== '', missingCommit('2bdd233'));
  await inTemporaryDirectory(async (directory) => {
    const found = breakingChanges(checkOut('2bdd233', join(directory, 'a')), checkOut('af39680', join(directory, 'b')));
    expect(found).toContain('DialBounds.handshakesMsMax is required');
    expect(found).toContain('OpenSocketOptions.onAccepted is required');
  });
});

/** Declarations before and after a change, and the breaks that the change causes. */
const changes: readonly (readonly [before: string, after: string, ...found: string[]])[] = [
  ['const gone = 1', 'const renamed = 1', '@lic/sample.gone is missing'],
  ['interface Gone {}', 'interface Renamed {}', '@lic/sample.Gone is missing'],
  ['class Value {}', 'interface Value {}', '@lic/sample.Value is missing'],
  ['class A { #x = 1; run() {} }', 'class A { #x = 1; start() {} }', 'A.run is missing'],
  ['class B { #x = 1; run() {} }', 'class B { #y = 1; run(_?: 1) {} start() {} }'],
  ['const c = () => {}', 'const c = (id: string) => id', '@lic/sample.c(id) is required'],
  [
    'const d = (o: { a?: 1 }) => o.a',
    'const d = (o: { a: 1 }) => o.a',
    '@lic/sample.d(o).a is required',
    '@lic/sample.d(o).a lacks the variant undefined',
  ],
  ['const e = (_: { a: 1 }) => {}', 'const e = (_: { a?: 1; b?: 1 }) => {}'],
  ['const f = async () => [{ a: 1 }]', "const f = async () => [{ a: '1' }]", '@lic/sample.f().a has another type'],
  ['interface G { a: string }', 'interface G { a?: string }', 'G.a may be absent'],
  ["type H = 'a' | 'b'", "type H = 'a' | 'c'", 'H lacks the variant "b"'],
  ["type I = { t: 'a' } | { t: 'b' }", "type I = { t: 'a'; n: 1 } | { t: 'b' } | { t: 'c' }"],
  ["type J = { t: 'a'; n: 1 } | { t: 'b' }", "type J = { t: 'a' } | { t: 'b'; n: 1 }", 'J.n is missing'],
  [
    'abstract class K { abstract a(): void }; export const k = (_: K) => {}',
    'abstract class K { abstract a(): void; abstract b(): void; c() {} }; export const k = (_: K) => {}',
    'K.b is required',
  ],
];

test('the comparison tells breaking changes from compatible ones', () =>
  inTemporaryDirectory(async (directory) => {
    const treeOf = (name: string, declarations: readonly string[]): string => {
      const sample = join(directory, name, 'packages/sample');
      writeJson(join(sample, 'package.json'), { name: '@lic/sample', type: 'module', exports: { '.': './index.ts' } });
      write(join(sample, 'index.ts'), declarations.map((text) => `export ${text};\n`).join(''));
      return join(directory, name);
    };
    const before = changes.map(([text]) => text);
    const after = changes.map(([, text]) => text);
    const expected = changes.flatMap(([, , ...found]) => found);
    expect(breakingChanges(treeOf('before', before), treeOf('after', after))).toEqual(expected.sort());
  }));
