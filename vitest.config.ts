import { availableParallelism } from 'node:os';
import { configDefaults, defineConfig } from 'vitest/config';
import { testFileGlobs } from './tooling/boundaries/table.mjs';
import { SlowFirst } from './tooling/vitest/slow-first.ts';

// Tests read the sources of every package, so they need no build.
const conditions = ['@lic/source', 'module', 'node', 'development|production'];

/** These start servers or etcd as processes of their own, and mostly wait for them. */
const endToEnd = ['apps/server/e2e/**', 'packages/consensus-etcd/**', 'tooling/fault-lab/**'];

/** These build and install the whole repository. Beside them, servers of other tests would miss their election timeouts. */
const installations = [
  'apps/server/e2e/{installed,operations}/*.long.test.ts',
  'apps/server/e2e/python-package.long.test.ts',
];

/** These run servers under a load of their own, so no other test may add to it. */
const floods = ['apps/server/e2e/flood.long.test.ts', 'apps/server/e2e/operations/sizing.long.test.ts'];

const isLong = process.env.LIC_LONG === '1';

/** Long searches that have no brief form: `npm run test:long` alone runs them. */
const exclude = [...configDefaults.exclude, ...(isLong ? [] : ['**/*.long.test.ts'])];

/** Hooks of long tests build the whole repository. */
const hangMs = isLong ? 360_000 : 120_000;

export default defineConfig({
  resolve: { conditions },
  ssr: { resolve: { conditions } },
  test: {
    globalSetup: 'tooling/vitest/global-setup.ts',
    passWithNoTests: true,
    sequence: { sequencer: SlowFirst },
    // Tests keep no state between files, so files can share a process. Importing everything for each file would double the time.
    isolate: false,
    // Both projects and the next run share the transformed sources.
    experimental: { fsModuleCache: true },
    // Only ends tests that hang, so it is long enough for a busy machine. A search with LIC_RUNS has no limit.
    testTimeout: process.env.LIC_RUNS === undefined ? 120_000 : 0,
    hookTimeout: hangMs,
    projects: [
      {
        extends: true,
        test: {
          name: 'end-to-end',
          include: endToEnd.map((folder) => `${folder}/*.test.ts`),
          exclude: [...exclude, ...installations, ...floods],
          sequence: { groupOrder: 0 },
          // Five are quicker, and three make timeouts less likely where time matters less.
          maxWorkers: isLong || process.env.LIC_CI === '1' ? 3 : 5,
        },
      },
      {
        extends: true,
        test: {
          name: 'unit',
          include: ['{packages,apps,examples,tooling}/**/*.test.ts'],
          exclude: [...exclude, ...endToEnd],
          sequence: { groupOrder: 1 },
          // Some of these wait for sockets or processes, so one more worker keeps all processors busy.
          maxWorkers: availableParallelism() + 1,
        },
      },
      {
        extends: true,
        test: {
          name: 'installations',
          include: installations,
          exclude: [...exclude, ...floods],
          sequence: { groupOrder: 2 },
          maxWorkers: 3,
        },
      },
      { extends: true, test: { name: 'floods', include: floods, exclude, sequence: { groupOrder: 3 }, maxWorkers: 1 } },
    ],
    coverage: { provider: 'v8', include: ['packages/*/src/**', 'apps/*/src/**'], exclude: testFileGlobs },
  },
});
