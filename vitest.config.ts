import { availableParallelism } from 'node:os';
import { join, relative, sep } from 'node:path';
import { configDefaults, defineConfig } from 'vitest/config';
import { testFileGlobs } from './tooling/boundaries/table.mjs';
import { plainExports } from './tooling/vitest/plain-exports.ts';
import { quickResolution } from './tooling/vitest/quick-resolution.ts';
import { SlowFirst } from './tooling/vitest/slow-first.ts';
import { collectorFlags, shortRunFlags } from './tooling/vitest/v8-flags.mjs';

// Tests read the sources of every package, so they need no build.
const conditions = ['@lic/source', 'module', 'node', 'development|production'];

/** These start servers, etcd or PostgreSQL as processes of their own, and mostly wait for them. */
const endToEnd = [
  'labs/e2e/src/**',
  'packages/consensus-etcd/**',
  'packages/vendor-side/hosting-postgres/**',
  'packages/vendor-side/office-postgres/**',
  'packages/shared/postgres/**',
  'examples/postgres-consensus/**',
  'labs/conformance/**',
  'labs/fault-lab/**',
  'labs/support/**',
];

/**
 * These run dozens of processes at a time. Beside them another test would get a tenth of a CPU, and its servers would
 * take longer to start than a lease lasts.
 */
const conformance = ['labs/conformance/src/**/*.{ci,long}.test.ts'];

/** These run compilers or install the repository. */
const installations = [
  'labs/e2e/src/{installed,operations}/*.long.test.ts',
  'labs/e2e/src/installed/*.ci.test.ts',
  'labs/e2e/src/{bindings,python-package}.ci.test.ts',
  'labs/e2e/src/c/*.{ci,long}.test.ts',
  'tooling/release/add-lic.ci.test.ts',
  'tooling/release/nuget.long.test.ts',
];

/**
 * These start `flock` for each change of an office's directory. The cost of a fork grows with the memory of the process,
 * so they get workers that no other test has filled.
 */
const offices = [
  'packages/vendor-side/vendor-office/**',
  'examples/shop/**',
  'apps/vendor-commands/**',
  'apps/command/src/tests/vendor-commands/**',
];

/** These run servers under a measured load, so no other test may run at the same time. */
const floods = [
  'labs/e2e/src/flood.long.test.ts',
  'labs/bench/src/flood/all-kinds.long.test.ts',
  'labs/e2e/src/operations/sizing.long.test.ts',
];

const testsIn = (directories: readonly string[]): string[] => directories.map((glob) => `${glob}/*.test.ts`);

/** The global setup hides them from all other tests. */
const { NODE_EXTRA_CA_CERTS } = process.env;
const registryCertificates = NODE_EXTRA_CA_CERTS === undefined ? {} : { NODE_EXTRA_CA_CERTS };

/** `npm run test:ci` and `npm run test:long` set these variables: see `tooling/vitest/runs.mjs`. */
const isLong = process.env.LIC_LONG === '1';
const isShort = !isLong && process.env.LIC_ALL_FILES !== '1';

const exclude = [
  ...configDefaults.exclude,
  ...(isShort ? ['**/*.ci.test.ts'] : []),
  ...(isLong ? [] : ['**/*.long.test.ts']),
];

/** The other tests and their hooks run compilers, or build the whole repository. */
const hangMs = isShort ? 120_000 : 360_000;

/** Many tests of CI wait for sockets or processes, so one more worker keeps all CPUs busy. */
const workers = availableParallelism() + 1;

/** The package whose `test` script runs, such as `packages/core/`. Empty at the root, where all tests run. */
const scope = `${relative(import.meta.dirname, process.cwd()).replaceAll(sep, '/')}/`.replace(/^\/$/, '');

/** Keeps the globs that apply to the scope, and makes them relative to it. */
const scoped = (globs: readonly string[]): string[] =>
  globs.flatMap((glob) => {
    if (glob.startsWith('**/')) return glob;
    return glob.startsWith(scope) ? glob.slice(scope.length) : [];
  });

/** One group of test files. Groups with the same `groupOrder` share their workers, and others wait for them. */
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
  plugins: [quickResolution(), plainExports()],
  resolve: { conditions },
  ssr: { resolve: { conditions } },
  test: {
    // No test of a library or of the console starts the `lic` command.
    globalSetup: /^(packages|apps\/console)\//.test(scope)
      ? []
      : join(import.meta.dirname, 'tooling/vitest/global-setup.ts'),
    sequence: { sequencer: SlowFirst },
    tags: [
      { name: 'slow', description: 'A plain `npm test` leaves it out, because it is slow or needs the build.' },
      { name: 'long', description: 'CI leaves it out of its `.ci.test.ts` file, and `npm run test:long` runs it.' },
      { name: 'guarantee', description: 'It is slow, but stays in `npm test` as the proof of a guarantee.' },
    ],
    // Tests keep no state between files, so files can share a process. Importing everything for each file would double
    // the time.
    isolate: false,
    setupFiles: ['seeds.ts', 'cpu-time.ts'].map((name) => join(import.meta.dirname, 'tooling/vitest', name)),
    execArgv: isShort ? shortRunFlags : collectorFlags,
    // All projects and the next run share the transformed sources.
    experimental: { fsModuleCache: true },
    // The timeout is only for tests that hang, so it is long enough for a busy machine. A search with LIC_RUNS has no
    // limit.
    testTimeout: process.env.LIC_RUNS === undefined ? hangMs : 0,
    hookTimeout: hangMs,
    expect: { poll: { timeout: 60_000 } },
    // Each worker has to load and compile the sources, so the short tests are one group without a spare worker.
    projects: isShort
      ? [group('short', 0, availableParallelism(), ['**/*.test.ts'], [])]
      : [
          group('conformance', 0, workers, conformance, []),
          group('installations', 1, workers, installations, floods, registryCertificates),
          group('end-to-end', 1, workers, testsIn(endToEnd), [...conformance, ...installations, ...floods]),
          group('offices', 1, workers, testsIn(offices), []),
          group('unit', 1, workers, ['**/*.test.ts'], [...endToEnd, ...installations, ...offices, ...floods]),
          group('floods', 2, 1, floods, []),
        ],
    coverage: { provider: 'v8', include: ['packages/**/src/**', 'apps/*/src/**'], exclude: testFileGlobs },
  },
});
