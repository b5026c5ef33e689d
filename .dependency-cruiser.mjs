import {
  browserPackages,
  contracts,
  importOrder,
  mayImport,
  testFile,
  testsMayImport,
  testsOfExamplesMayImport,
} from './tooling/boundaries/table.mjs';

const ours = '^(packages|apps|labs|examples)/[^/]+/';
/** @type {(names: readonly string[]) => string} */
const inDirectories = (names) => `^(${names.join('|')})/`;

/** The two rules of one package: what its sources may import, and what its tests may import in addition. */
const importTable = Object.entries(mayImport).flatMap(([directory, allowed]) => {
  const everything = directory.startsWith('apps/') ? /^(packages|apps)\// : /^packages\//;
  const never = Object.keys(mayImport).filter(
    (name) => name !== directory && (!everything.test(name) || name === 'packages/test-tools/simulator'),
  );
  /** @type {(name: string, from: object, to: object) => import('dependency-cruiser').IForbiddenRuleType} */
  const rule = (name, from, to) => ({
    name: `${directory.split('/').at(-1)}-${name}`,
    comment: `The import table in tooling/boundaries/table.mjs says what ${directory} may import.`,
    severity: 'error',
    from: { path: `^${directory}/`, ...from },
    to,
  });
  if (allowed === 'everything')
    return [
      rule('imports', { pathNot: testFile }, { path: inDirectories(never) }),
      rule(
        'tests-import',
        { path: `^${directory}/.*(${testFile})` },
        { path: inDirectories(never), pathNot: inDirectories(testsMayImport) },
      ),
    ];
  const isExample = directory.startsWith('examples/');
  const fromTests = ['packages/interfaces', 'packages/shared/overload'].includes(directory)
    ? []
    : isExample
      ? testsOfExamplesMayImport
      : testsMayImport;
  return [
    rule('imports', { pathNot: testFile }, { path: ours, pathNot: inDirectories([directory, ...allowed]) }),
    rule(
      'tests-import',
      { path: `^${directory}/.*(${testFile})` },
      { path: ours, pathNot: inDirectories([directory, ...allowed, ...fromTests]) },
    ),
  ];
});

/** The rules of one ordered directory: each subdirectory is listed, and imports only lower layers. */
const layerRules = Object.entries(importOrder).flatMap(([directory, order]) => {
  const layers = (order.flat().includes('.') ? order : [...order, '.']).map((layer) => [layer].flat());
  /** @type {(names: readonly string[]) => string[]} */
  const paths = (names) => names.map((name) => `^${directory}/${name === '.' ? '[^/]+$' : `${name}/`}`);
  const comment = `The import order in tooling/boundaries/table.mjs lists the layers of ${directory}.`;
  const inside = `^${directory}/`;
  /** @type {(name: string, from: object, to: object) => import('dependency-cruiser').IForbiddenRuleType} */
  const rule = (name, from, to) => ({ name, comment, severity: 'error', from, to });
  const unlisted = { path: inside, pathNot: [testFile, ...paths(layers.flat())] };
  return [
    rule('in-the-import-order', unlisted, {}),
    rule('in-the-import-order', { pathNot: testFile }, unlisted),
    ...layers.flatMap((layer, index) =>
      layer.map((name) =>
        rule(
          'import-order',
          { path: paths([name]), pathNot: testFile },
          { path: paths(layers.slice(index).flat()), pathNot: paths([name]) },
        ),
      ),
    ),
  ];
});

/** @type {import('dependency-cruiser').IConfiguration} */
export default {
  forbidden: [
    ...importTable,
    ...layerRules,
    {
      name: 'in-the-table',
      comment: 'A new package is added to the import table in tooling/boundaries/table.mjs first.',
      severity: 'error',
      from: { path: ours, pathNot: inDirectories(Object.keys(mayImport)) },
      to: {},
    },
    {
      name: 'import-by-name',
      comment:
        'Import another package by its name, not by a path. What is not public comes from `@lic/NAME/internal`, and test support from `@lic/NAME/internal/testing`.',
      severity: 'error',
      // `$1` is the importing package's directory. Configurations import their presets from tooling/.
      from: { path: inDirectories(Object.keys(mayImport)), pathNot: '[.]config[.]ts$' },
      to: { dependencyTypes: ['local'], pathNot: '^$1/' },
    },
    {
      name: 'examples-import-public-entries',
      comment: 'Users copy the examples, and `@lic/NAME/internal` may change in any version.',
      severity: 'error',
      from: { path: '^examples/', pathNot: testFile },
      to: { path: '^packages/.+/src/(internal([.]ts$|/)|(ledger|policy|in-memory|hosting-protocol)/index[.]ts$)' },
    },
    {
      name: 'contracts-import-nothing',
      comment: 'The contracts import no workspace package, third-party package or built-in module.',
      severity: 'error',
      from: { path: '^packages/interfaces/src/', pathNot: testFile },
      to: { pathNot: '^packages/interfaces/src/' },
    },
    {
      name: 'only-contracts',
      comment:
        'A helper belongs in the package that it relates to, or in `@lic/runtime/internal/…`. List a new contract in tooling/boundaries/table.mjs.',
      severity: 'error',
      from: { pathNot: testFile },
      to: {
        path: '^packages/interfaces/src/',
        pathNot: `^packages/interfaces/src/(index|internal|${contracts.join('|')})[.]ts$`,
      },
    },
    {
      name: 'pure-packages',
      comment: 'These packages are deterministic. Of `@lic/runtime`, they import only helpers without clocks or I/O.',
      severity: 'error',
      from: { path: '^packages/(core|protocol)/src/', pathNot: testFile },
      to: {
        path: '^packages/shared/runtime/',
        pathNot: '/src/internal/(collections|durations|input|text)[.]ts$',
      },
    },
    {
      name: 'ledger-has-its-own-entry',
      comment:
        "The rest of core imports only the ledger's types and the constants of the protocol, or every client would load the ledger.",
      severity: 'error',
      from: { path: '^packages/core/src/', pathNot: [testFile, '^packages/core/src/ledger/'] },
      to: {
        path: '^packages/core/src/ledger/',
        pathNot: '/contract/(admin-roles|end-reasons|limits)[.]ts$',
        dependencyTypesNot: ['type-only'],
      },
    },
    {
      name: 'clients-load-the-ledger-on-demand',
      comment: 'Only local licenses need the ledger and policies, and the client loads their code at its first use.',
      severity: 'error',
      from: { path: '^packages/(client|protocol)/src/', pathNot: [testFile, '^packages/client/src/standalone/'] },
      to: { path: '^packages/core/src/(ledger|policy)/', dependencyTypesNot: ['type-only'] },
    },
    {
      name: 'triad-without-the-vendor',
      comment: 'The packages of a triad and its client know nothing of the office and of hosting, which build on them.',
      severity: 'error',
      from: { path: '^packages/', pathNot: '^packages/(vendor-side|test-tools/simulator)/' },
      to: { path: '^packages/vendor-side/' },
    },
    {
      name: 'hosted-behind-the-option',
      comment: '`hosted/` implements the option `host` of `createServer`. The other layers see only a `Behaviour`.',
      severity: 'error',
      from: {
        path: '^packages/server-app/src/',
        pathNot: [testFile, '/src/(hosted/|internal[.]ts$|lifecycle/composition/behaviour(-of)?[.]ts$)'],
      },
      to: { path: '^packages/server-app/src/hosted/' },
    },
    {
      name: 'browser-packages-without-node',
      comment:
        'These also run in a browser: put code that needs node: in a file node.ts, chosen by the `node` condition.',
      severity: 'error',
      from: { path: `${inDirectories(browserPackages)}src/`, pathNot: [testFile, '/node([.]ts$|/)'] },
      to: { dependencyTypes: ['core'] },
    },
    {
      name: 'no-cycles',
      comment: 'Merge modules that import each other, or move what they share to a third module.',
      severity: 'error',
      // Fixtures of one test world may import each other.
      from: { pathNot: testFile },
      to: { circular: true },
    },
    {
      name: 'could-not-resolve',
      comment: 'An import that resolves to nothing breaks at run time, and escapes every other rule here.',
      severity: 'error',
      // These products run outside the workspace, and import the installed release.
      from: { pathNot: '^labs/e2e/src/installed/products/' },
      to: { couldNotResolve: true },
    },
    {
      name: 'declared-dependencies',
      comment: 'A package must list its imports in its own package.json, or it breaks when it is installed alone.',
      severity: 'error',
      from: { path: ours, pathNot: [testFile, '[.]config[.]ts$'] },
      to: { dependencyTypes: ['npm-no-pkg', 'npm-unknown', 'npm-dev'] },
    },
    {
      name: 'testkit-is-for-tests',
      comment:
        'Production code takes virtual time from `@lic/runtime/internal/virtual`, and networks and log stores in memory from `@lic/replication/internal/in-memory`.',
      severity: 'error',
      from: { path: '^(packages|apps|examples)/', pathNot: [testFile, '^packages/test-tools/'] },
      to: { path: '^packages/test-tools/testkit/' },
    },
    {
      name: 'tests-are-not-imported',
      comment:
        'Production code must not import tests. The simulator is a test, and may use the test support of others.',
      severity: 'error',
      from: { pathNot: [testFile, '^packages/test-tools/simulator/'] },
      to: { path: testFile },
    },
  ],
  options: {
    doNotFollow: { path: ['node_modules', '/dist/'] },
    exclude: { path: ['/dist/'] },
    tsPreCompilationDeps: true,
    tsConfig: { fileName: 'tsconfig.json' },
    enhancedResolveOptions: {
      exportsFields: ['exports'],
      conditionNames: ['@lic/source', 'import', 'node', 'default', 'types'],
    },
  },
};
