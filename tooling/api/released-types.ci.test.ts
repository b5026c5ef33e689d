import { join } from 'node:path';
import { previousRelease } from '@lic/support/releases';
import { expect, test } from 'vitest';
import { inTemporaryDirectory, write, writeJson } from '../release/files.mjs';
import { missingCommit } from '../release/versions.mjs';
import { root } from '../workspace/process.mjs';
import { breakingChanges, checkOut } from './entry-points.ts';

/** The deliberate breaks. The changelog has the upgrade step for each. */
const accepted: readonly string[] = [
  // Deprecated names.
  '@lic/client.FeatureWish is missing',
  '@lic/client/node.checkedVendorUrl is missing',
  '@lic/client/node.postToVendor is missing',
  '@lic/consensus.CoreHarness is missing',
  '@lic/interfaces.MemoryLimit is missing',
  '@lic/vendor.secretName is missing',
  '@lic/vendor.whyNotUnattended is missing',
  '@lic/vendor.withProof is missing',
  '@lic/vendor/store.Turns is missing',
  // General helpers.
  '@lic/interfaces.NameCache is missing',
  '@lic/interfaces.decodeText is missing',
  '@lic/interfaces.isTransient is missing',
  '@lic/interfaces.plain is missing',
  '@lic/interfaces.plural is missing',
  '@lic/interfaces.pluralForm is missing',
  '@lic/interfaces.readDate is missing',
  '@lic/interfaces.readNumber is missing',
  '@lic/interfaces.setServerTimer is missing',
  // The READMEs name these only where they describe lic's own code.
  '@lic/core/yaml is missing',
  '@lic/http-api/users is missing',
  '@lic/server-app.inSlices is missing',
  '@lic/sockets/node.countConnections is missing',
  '@lic/sockets/node.queueHandshakes is missing',
  // Only the types of the service's own parts showed these.
  'Restores.remember is missing',
  'ServiceContext.remember is missing',
  // Only the converter of FlexNet files makes these, for `LicenseNames.add`.
  'Entry.decisions is required',
  'Seats.decisions is required',
  'Seats.expiresAt is required',
  'Seats.startsAt is required',
  // The raw admin token.
  '@lic/protocol.decodeClientMessage().token is missing',
  '@lic/protocol.notice(code) lacks the variant "SECRET_SENT"',
  // Backups and notes for unsupported releases.
  'Ledger.snapshotFor is missing',
  ...['Cause', 'Concern.cause', 'Shop.waiting().causes'].map(
    (path) =>
      `${path} lacks the variant { readonly code: "refusedByOldReleases"; } & Readonly<{ sentence: string; }> & { readonly features?: readonly string[] | undefined; }`,
  ),
  // A rule for every feature appeared in the view of each pool. `Ledger.reservations` lists those of one.
  'PoolView.reservations is missing',
  // Only lic makes these readers. A program's own `UsageReader` may leave the method out.
  'DirectoryReader.users is required',
  'ReportProcess.readerOf().users is required',
  // A damaged log is cut and amended in one write.
  'Operation.entries is required',
  // The backend also judges the `Host` of a request without an origin.
  'ApiBackend.rightOfPage(origin) may be absent',
  // A product must say which activation it releases.
  'ActivatingClient.deactivate(licenseId) lacks the variant undefined',
  'ActivatingClient.deactivate(idOrFeature) is required',
  // Fields that only unsupported releases omit.
  ...[
    'ApiAccess.status().noticeDetails',
    'Figures.target',
    'IssuePlan.products',
    'UsageReader.estimate().pools.outcomes.servedPercent',
    'UsageReader.estimate().pools.outcomes.short',
    'UsageReader.summary().features',
    'UsageReader.summary().groups',
    'UsageReader.summary().longHolds',
    'UsageReader.summary().target',
  ].flatMap((path) => [`${path} is required`, `${path} lacks the variant undefined`]),
  'Figures.longHolds is required',
];

test(`a program that follows the docs of ${previousRelease.version} still compiles`, async ({ skip }) => {
  const { commit } = previousRelease;
  skip(missingCommit(commit) !== '', missingCommit(commit));
  await inTemporaryDirectory(async (directory) => {
    expect(breakingChanges(checkOut(commit, directory), root)).toEqual(accepted.toSorted());
  });
});

/** Writes a checkout with one package, whose entry points have these declarations. */
function writeTree(tree: string, entries: Record<string, readonly string[]>, name = '@lic/sample'): string {
  const sample = join(tree, 'packages/sample');
  const exports = Object.keys(entries).map((file) => [file === 'index' ? '.' : `./${file}`, `./${file}.ts`]);
  writeJson(join(sample, 'package.json'), { name, type: 'module', exports: Object.fromEntries(exports) });
  for (const [file, declarations] of Object.entries(entries))
    write(join(sample, `${file}.ts`), declarations.map((text) => `export ${text};\n`).join(''));
  return tree;
}

const nowRequired = (name: string): string[] =>
  ['is required', 'lacks the variant undefined'].map((change) => `@lic/sample.${name}(_) ${change}`);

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
  ['const o = (_?: string) => {}', 'const o = (_: string) => {}', ...nowRequired('o')],
  ['const p = (_?: string) => {}', 'const p = (_: string) => {}', ...nowRequired('p')],
  ['const e = (_: { a: 1 }) => {}', 'const e = (_: { a?: 1; b?: 1 }) => {}'],
  ['const f = async () => [{ a: 1 }]', "const f = async () => [{ a: '1' }]", '@lic/sample.f().a has another type'],
  ['interface G { a: string }', 'interface G { a?: string }', 'G.a may be absent'],
  ['interface M { run(a: string): void }', 'interface M<A extends string = string> { run(a: A): void }'],
  ['interface N { run(a: string): void }', 'interface N<A = 1> { run(a: A): void }', 'N.run(a) has another type'],
  ["type H = 'a' | 'b'", "type H = 'a' | 'c'", 'H lacks the variant "b"'],
  ["type I = { t: 'a' } | { t: 'b' }", "type I = { t: 'a'; n: 1 } | { t: 'b' } | { t: 'c' }"],
  ["type J = { t: 'a'; n: 1 } | { t: 'b' }", "type J = { t: 'a' } | { t: 'b'; n: 1 }", 'J.n is missing'],
  [
    'type L = (() => { a: 1; b: 1 }) | { c: 1 }',
    'type L = { c: 1 } | (() => {})',
    'L().a is missing',
    'L().b is missing',
  ],
  [
    'abstract class K { abstract a(): void }; export const k = (_: K) => {}',
    'abstract class K { abstract a(): void; abstract b(): void; c() {} }; export const k = (_: K) => {}',
    'K.b is required',
  ],
];

test('the comparison tells breaking changes from compatible ones', () =>
  inTemporaryDirectory(async (directory) => {
    const declarations = changes.map(([text]) => text);
    const before = writeTree(join(directory, 'before'), { index: declarations });
    write(join(before, 'docs', 'sample.md'), `\`${declarations.join(' ')}\``);
    const after = writeTree(join(directory, 'after'), { index: changes.map(([, text]) => text) });
    expect(breakingChanges(before, after)).toEqual(changes.flatMap(([, , ...found]) => found).sort());
  }));

test('only what the docs show counts, with the types that it refers to', () =>
  inTemporaryDirectory(async (directory) => {
    const before = writeTree(join(directory, 'before'), {
      index: [
        'const inManual = 1, inReadme = 1, inExample = 1, inProse = 1, hidden = 1',
        'interface Seat { id: string }',
        'const take = (): Seat => ({ id: "" })',
      ],
      shown: ['const a = 1'],
      unshown: ['const b = 1'],
    });
    write(join(before, 'docs', 'embed', 'sample.md'), '`inManual`, `take()`, `@lic/sample/shown` and inProse');
    write(join(before, 'packages', 'sample', 'README.md'), '```js\ninReadme;\n```');
    write(join(before, 'examples/one/main.ts'), "import { inExample } from '@lic/sample';\nconst hidden = 1;");
    const after = writeTree(join(directory, 'after'), { index: ['const take = () => ({})'] });
    expect(breakingChanges(before, after)).toEqual([
      '@lic/sample.inExample is missing',
      '@lic/sample.inManual is missing',
      '@lic/sample.inReadme is missing',
      '@lic/sample/shown is missing',
      'Seat.id is missing',
    ]);
  }));

test('each export of a module in the API reference counts', () =>
  inTemporaryDirectory(async (directory) => {
    const before = writeTree(join(directory, 'before'), { index: ['const gone = 1'] }, '@lic/client');
    const after = writeTree(join(directory, 'after'), { index: ['const other = 1'] }, '@lic/client');
    expect(breakingChanges(before, after)).toEqual(['@lic/client.gone is missing']);
  }));
