// The plug-in examples as projects that work outside the repository. `@lic/testkit` contains them.
import { readdirSync, readFileSync } from 'node:fs';
import { basename, join, posix } from 'node:path';
import ts from 'typescript';
import { dependenciesOf, manifestOf, publishedDirectories } from '../workspace/packages.mjs';
import { root, StepError } from '../workspace/process.mjs';
import { write, writeJson } from './files.mjs';
import { writeManual } from './manual.mjs';

/** The package that contains the examples. */
export const testkitDirectory = join(root, 'packages/test-tools/testkit');

const examples = ['postgres-consensus', 'unix-transport'];

/** These tests check the repository's pages and suites, or measure the README's figures. */
const repositoryTests = /[.]long[.]test[.]ts$|^(tutorial|node-test|planted-bugs)[.]/;

/** `@lic/support` is not published, so an example gets copies of the modules that its tests use. */
const support = { prefix: '@lic/support/', sources: join(root, 'labs/support/src'), copies: 'src/testing/support' };

const tools = ['@types/node', 'typescript', 'vitest'];

const tsconfig = {
  compilerOptions: {
    target: 'es2023',
    lib: ['es2023', 'esnext.disposable'],
    module: 'nodenext',
    types: ['node'],
    strict: true,
    skipLibCheck: true,
    rewriteRelativeImportExtensions: true,
    rootDir: 'src',
    outDir: 'dist',
  },
  include: ['src'],
  exclude: ['**/*.test.ts', 'src/testing'],
};

const vitestConfig = `export default {
  test: {
    include: ['src/**/*.test.ts'],
    testTimeout: 360_000,
    hookTimeout: 360_000,
    expect: { poll: { timeout: 60_000 } },
    tags: [{ name: 'slow' }, { name: 'long' }],
  },
};
`;

/** Writes each example into a subdirectory of `to`. @param {string} to */
export const stageExamples = (to) => {
  for (const name of examples) stageExample(join(root, 'examples', name), join(to, name));
};

/** @param {string} from @param {string} to */
const stageExample = (from, to) => {
  const originals = new Map(ownFilesOf(from).map((file) => [file, join(from, file)]));
  /** @type {Set<string>} */
  const packages = new Set();
  // The loop also visits the support modules that it adds.
  for (const [file, original] of originals) {
    let text = readFileSync(original, 'utf8');
    for (const { fileName: specifier } of ts.preProcessFile(text).importedFiles) {
      const copy = supportCopyOf(specifier, file);
      if (copy !== undefined) {
        originals.set(copy, join(support.sources, posix.relative(support.copies, copy)));
        const path = posix.relative(posix.dirname(file), copy);
        text = text.replaceAll(`'${specifier}'`, `'${path.startsWith('.') ? path : `./${path}`}'`);
      } else if (!/^([.]|node:)/.test(specifier)) packages.add(specifier.replace(/^((@[^/]+\/)?[^/]+).*/, '$1'));
    }
    write(join(to, file), text);
  }
  writeJson(join(to, 'package.json'), standaloneManifest(from, [...packages]));
  writeJson(join(to, 'tsconfig.json'), tsconfig);
  write(join(to, 'vitest.config.js'), vitestConfig);
  writeManual(from, to);
};

/** The paths of an example's sources and tests, relative to its directory. @param {string} directory */
const ownFilesOf = (directory) => [
  ...readdirSync(directory).filter((name) => name.endsWith('.test.mjs')),
  ...readdirSync(join(directory, 'src'), { recursive: true, encoding: 'utf8' })
    .filter((path) => path.endsWith('.ts') && !repositoryTests.test(basename(path)))
    .map((path) => posix.join('src', path.replaceAll('\\', '/'))),
];

/** The copy that an import in `file` refers to, if it imports test support. @param {string} specifier @param {string} file */
const supportCopyOf = (specifier, file) => {
  if (specifier.startsWith(support.prefix)) return `${support.copies}/${specifier.slice(support.prefix.length)}.ts`;
  const isWithinSupport = file.startsWith(`${support.copies}/`) && specifier.startsWith('.');
  return isWithinSupport ? posix.join(posix.dirname(file), specifier) : undefined;
};

/** A manifest that names each imported package with its version. @param {string} directory @param {readonly string[]} imported */
const standaloneManifest = (directory, imported) => {
  const { name: example, version, description, license, type, engines, dependencies = {} } = manifestOf(directory);
  const toolDirectories = tools.map((tool) => join(root, 'node_modules', tool));
  const available = [...publishedDirectories(), ...dependenciesOf(directory), ...toolDirectories]
    .map(manifestOf)
    .filter((manifest) => manifest.private !== true);
  /** @param {readonly string[]} names */
  const withVersions = (names) =>
    Object.fromEntries(
      names.toSorted().map((name) => {
        const found = available.find((manifest) => manifest.name === name);
        if (found === undefined) throw new StepError(`${example} imports ${name}, which its copies can't install.`);
        return [name, found.version];
      }),
    );
  return {
    name: basename(directory),
    version,
    description,
    license,
    type,
    private: true,
    engines,
    scripts: { build: 'tsc', test: 'vitest run' },
    dependencies: withVersions(Object.keys(dependencies)),
    devDependencies: withVersions([...imported, ...tools].filter((name) => !(name in dependencies))),
  };
};
