import { readFileSync } from 'node:fs';
import { basename, join, posix, relative, sep } from 'node:path';
import { globbySync } from 'globby';
import { describe, expect, test } from 'vitest';
import { mayImport, testsMayImport, testsOfExamplesMayImport } from '../boundaries/table.mjs';
import { examplesOf, importsOf, openingOf } from '../docs-checks/markdown.mjs';
import { clientDirectories, manifestOf, packageDirectories, publishedDirectories } from './packages.mjs';
import { root } from './process.mjs';
import { sourceFiles } from './source-files.mjs';

const directoryOf = new Map(
  packageDirectories().map((directory) => [manifestOf(directory).name, relative(root, directory)]),
);
const read = (path: string) => JSON.parse(readFileSync(join(root, path), 'utf8'));
const ours = (dependencies: Record<string, string> = {}) =>
  Object.keys(dependencies).flatMap((name) => directoryOf.get(name) ?? []);

test('the import table names every package', () => {
  expect(Object.keys(mayImport).sort()).toEqual([...directoryOf.values()].sort());
});

test('the root type-checks every package', () => {
  const referenced = read('tsconfig.json').references.map(({ path }: { path: string }) => path);
  expect(referenced.sort()).toEqual([...directoryOf.values(), 'tooling'].sort());
});

test.each([...directoryOf.values(), 'tooling'])('%s has the scripts that turbo and `pnpm -r` run', (directory) => {
  const { scripts } = read(`${directory}/package.json`);
  expect(Object.keys(scripts)).toEqual(expect.arrayContaining(['build', 'test', 'typecheck', 'lint']));
  // Without `--passWithNoTests`, vitest fails if it finds no test.
  expect(scripts.test).toBe('vitest run');
});

test('the root packs every README, without a pattern that makes npm list whole trees', { tags: 'slow' }, () => {
  const patterns = (manifestOf(root).files ?? []).filter((pattern) => /README|\*/.test(pattern));
  // npm tests each file that `**` reaches against its ignore rules, once for each directory above the file.
  expect(patterns.filter((pattern) => pattern.includes('**'))).toEqual([]);
  const readmes = sourceFiles(/^(apps|clients|examples|labs|packages|tooling)\/(.*\/)?README\.md$/);
  expect(globbySync(patterns, { cwd: root }).sort(), 'update `files` in package.json').toEqual(readmes);
});

test('the page of packages lists every published package', () => {
  const page = readFileSync(join(root, 'docs/reference/packages.md'), 'utf8');
  const names = publishedDirectories().map((directory) => manifestOf(directory).name);
  expect(page.match(/(?<=\[`)@lic\/[\w-]+/g)?.toSorted()).toEqual(names.toSorted());
});

test('the page of packages marks each as core or extension, and no core library needs an extension', () => {
  const page = readFileSync(join(root, 'docs/reference/packages.md'), 'utf8');
  const rows = page.matchAll(/\[`(@lic\/[\w-]+)`\]\S+ \| (core|extension) \|/g);
  const kinds = new Map([...rows].map(([, name, kind]) => [name, kind]));
  const manifests = publishedDirectories().map(manifestOf);
  expect(manifests.filter(({ name }) => !kinds.has(name))).toEqual([]);
  const libraries = manifests.filter(({ name, bin }) => kinds.get(name) === 'core' && bin === undefined);
  const needed = libraries.flatMap(({ dependencies = {} }) => Object.keys(dependencies));
  expect(needed.filter((name) => kinds.get(name) === 'extension')).toEqual([]);
});

describe.each(publishedDirectories().map((path) => relative(root, path)))('in a registry, %s', (directory) => {
  const { name, description = '', keywords = [] } = manifestOf(join(root, directory));
  const opening = openingOf(readFileSync(join(root, directory, 'README.md'), 'utf8'));

  test('is packed from its staging directory, and refuses to be published alone', () => {
    const { scripts, publishConfig } = read(`${directory}/package.json`);
    const script = `node ${posix.relative(directory.replaceAll(sep, '/'), 'tooling/release/lifecycle.mjs')}`;
    expect(scripts).toMatchObject({ prepack: script, postpack: script, prepublishOnly: script });
    expect(publishConfig).toEqual({ access: 'public', directory: '.staged', linkDirectory: false });
  });

  test('has a description for a reader who does not know lic', () => {
    expect(description).toMatch(/^[A-Z].{40,158}\.$/);
    expect(description).toMatch(/\blic\b/);
    expect(description).toMatch(/licens/i);
    expect(description, 'say what it does, not what kind of package it is').not.toMatch(
      /\b(package|product|plug-in) of lic\b/,
    );
  });

  test("has the project's keywords, and at least two of its own", () => {
    expect(keywords.slice(0, 3)).toEqual(['lic', 'licensing', 'floating-license']);
    expect(new Set(keywords).size).toBeGreaterThanOrEqual(5);
    for (const keyword of keywords) expect(keyword).toMatch(/^[a-z\d]+(-[a-z\d]+)*$/);
  });

  test('has a README that starts with its name and its description', () => {
    expect(opening.split('\n\n').slice(0, 2)).toEqual([`# ${name}`, description]);
  });

  // readme-examples.ci.test.ts compiles the examples.
  test('has a README that goes on with an install command, and an example that needs nothing else', () => {
    const [, installed = '', rest = ''] = /^npm install ([^\n]+)(.*)/ms.exec(opening) ?? [];
    const imported = examplesOf(rest)
      .flatMap(importsOf)
      .filter(({ from }) => !from.startsWith('node:'))
      .map(({ from }) => from.split('/', 2).join('/'));
    expect(imported).toContain(name);
    expect(installed.split(' ')).toEqual(expect.arrayContaining(imported));
  });
});

test('the map links to every package in its directory', () => {
  const map = readFileSync(join(root, 'packages/README.md'), 'utf8');
  const linked = [...map.matchAll(/\(([\w/-]+)\/README\.md\)/g)].map(([, path]) => `packages/${path}`);
  const directories = [...directoryOf.values()].filter((directory) => directory.startsWith('packages/'));
  expect(linked.toSorted()).toEqual(directories.toSorted());
});

test.each(clientDirectories().map((path) => basename(path)))('changesets can name the client %s', (language) => {
  const { version } = read('package.json');
  expect(read(`clients/${language}/package.json`)).toMatchObject({
    name: `@lic/client-${language}`,
    version,
    private: true,
  });
});

describe.each([...directoryOf])('%s', (name, directory) => {
  const manifest = manifestOf(join(root, directory));
  const allowed = mayImport[directory];

  test('has the same license, engines, version and module type as the root', () => {
    const { version, license, engines } = read('package.json');
    expect(manifest).toMatchObject({ version, license, engines, type: 'module' });
  });

  test('is named after its directory', () => {
    // Code hosts and review tools take a directory named `vendor` for third-party code, and skip it.
    expect(basename(directory)).toBe(name === '@lic/vendor' ? 'vendor-office' : name.replace('@lic/', ''));
  });

  test('depends on nothing that the import table forbids', () => {
    if (allowed === 'everything') return;
    expect(allowed).toEqual(expect.arrayContaining(ours(manifest.dependencies)));
    const fromTests = directory.startsWith('examples/') ? testsOfExamplesMayImport : testsMayImport;
    expect([...(allowed ?? []), ...fromTests]).toEqual(expect.arrayContaining(ours(manifest.devDependencies)));
  });

  test('has project references that mirror its dependencies', () => {
    const { references = [] } = read(`${directory}/tsconfig.json`);
    const referenced = references.map(({ path }: { path: string }) => join(directory, path));
    const dependencies = [...ours(manifest.dependencies), ...ours(manifest.devDependencies)];
    // These projects emit nothing, so they can't be referenced. Their users read their sources.
    const leaves = [
      'apps/command',
      'labs/conformance',
      'packages/test-tools/simulator',
      'labs/bench',
      'labs/fault-lab',
    ];
    expect(referenced.sort()).toEqual(dependencies.filter((one) => !leaves.includes(one)).sort());
  });
});
