import { availableParallelism } from 'node:os';
import { join, relative, sep } from 'node:path';
import { configDefaults, defineConfig } from 'vitest/config';
import { testFileGlobs } from './tooling/boundaries/table.mjs';
import { SlowFirst } from './tooling/vitest/slow-first.ts';

// Tests read the sources of every package, so they need no build.
const conditions = ['@lic/source', 'module', 'node', 'development|production'];

/** These start servers or etcd as processes of their own, and mostly wait for them. */
const endToEnd = [
  'apps/server/e2e/**',
  'packages/consensus-etcd/**',
  'labs/conformance/**',
  'labs/fault-lab/**',
  'labs/support/**',
];
const endToEndFiles = endToEnd.map((directory) => `${directory}/*.test.ts`);

/** These build and install the whole repository. Servers of concurrent tests would miss their election timeouts. */
const installations = [
  'apps/server/e2e/{installed,operations}/*.long.test.ts',
  'apps/server/e2e/bindings.long.test.ts',
  'apps/server/e2e/python-package.long.test.ts',
  'apps/server/e2e/c/*.long.test.ts',
];

/** These run servers under a measured load, so no other test may run at the same time. */
const floods = [
  'apps/server/e2e/flood.long.test.ts',
  'labs/bench/src/flood/all-kinds.long.test.ts',
  'apps/server/e2e/operations/sizing.long.test.ts',
];

/** The global setup hides them from all other tests. */
const { NODE_EXTRA_CA_CERTS } = process.env;
const registryCertificates = NODE_EXTRA_CA_CERTS === undefined ? {} : { NODE_EXTRA_CA_CERTS };

const isLong = process.env.LIC_LONG === '1';

/** Only `npm run test:long` runs the `*.long.test.ts` files. */
const exclude = [...configDefaults.exclude, ...(isLong ? [] : ['**/*.long.test.ts'])];

/** Hooks of long tests build the whole repository. */
const hangMs = isLong ? 360_000 : 120_000;

/** The package whose `test` script runs, such as `packages/core/`. Empty at the root, where all tests run. */
const scope = `${relative(import.meta.dirname, process.cwd()).replaceAll(sep, '/')}/`.replace(/^\/$/, '');

/** Keeps the globs that apply to the scope, and makes them relative to it. */
const scoped = (globs: readonly string[]): string[] =>
  globs.flatMap((glob) => {
    if (glob.startsWith('**/')) return glob;
    return glob.startsWith(scope) ? glob.slice(scope.length) : [];
  });

/** One group of test files. Groups run one after the other. */
const group = (
  name: string,
  groupOrder: number,
  maxWorkers: number,
  include: string[],
  others: string[],
  env = {},
) => ({
  extends: true as const,
  test: {
    name,
    root: process.cwd(),
    include: scoped(include),
    exclude: scoped([...exclude, ...others]),
    sequence: { groupOrder },
    maxWorkers,
    env,
  },
});

export default defineConfig({
  resolve: { conditions },
  ssr: { resolve: { conditions } },
  test: {
    // No test of a library or of the console starts the `lic` command.
    globalSetup: /^(packages|apps\/console)\//.test(scope)
      ? []
      : join(import.meta.dirname, 'tooling/vitest/global-setup.ts'),
    sequence: { sequencer: SlowFirst },
    // Tests keep no state between files, so files can share a process. Importing everything for each file would double
    // the time.
    isolate: false,
    // All projects and the next run share the transformed sources.
    experimental: { fsModuleCache: true },
    // The timeout is only for tests that hang, so it is long enough for a busy machine. A search with LIC_RUNS has no
    // limit.
    testTimeout: process.env.LIC_RUNS === undefined ? 120_000 : 0,
    hookTimeout: hangMs,
    projects: [
      // Five workers are quicker, and three make timeouts less likely where time matters less.
      group('end-to-end', 0, isLong || process.env.LIC_CI === '1' ? 3 : 5, endToEndFiles, [
        ...installations,
        ...floods,
      ]),
      // Some of these wait for sockets or processes, so one more worker keeps all CPUs busy.
      group('unit', 1, availableParallelism() + 1, ['**/*.test.ts'], [...endToEnd, ...floods]),
      group('installations', 2, 3, installations, floods, registryCertificates),
      group('floods', 3, 1, floods, []),
    ],
    coverage: { provider: 'v8', include: ['packages/*/src/**', 'apps/*/src/**'], exclude: testFileGlobs },
  },
});
