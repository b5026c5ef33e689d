import { configDefaults, defineConfig } from 'vitest/config';
import { testFileGlobs } from './tooling/boundaries/table.mjs';

// Tests read the sources of every package, so they need no build.
const conditions = ['@lic/source', 'module', 'node', 'development|production'];

/** These start servers or etcd as processes of their own, and mostly wait for them. */
const endToEnd = ['apps/server/e2e/**', 'packages/consensus-etcd/**', 'tooling/fault-lab/**'];

/** Long searches that have no brief form: `npm run test:long` alone runs them. */
const exclude = [...configDefaults.exclude, ...(process.env.LIC_LONG === '1' ? [] : ['**/*.long.test.ts'])];

export default defineConfig({
  resolve: { conditions },
  ssr: { resolve: { conditions } },
  test: {
    globalSetup: 'tooling/vitest/global-setup.ts',
    passWithNoTests: true,
    // Tests keep nothing from one file to the next, so files share a process and what it has imported: half of their time is imports.
    isolate: false,
    // Half of what is left is the transformation of sources, which both projects and the next run can share.
    experimental: { fsModuleCache: true },
    // Time is virtual where it matters; this bounds what hangs, on a machine that is busy with other things.
    // A search by hand takes as long as it is asked to.
    testTimeout: process.env.LIC_RUNS === undefined ? 120_000 : 0,
    hookTimeout: 120_000,
    projects: [
      {
        extends: true,
        test: {
          name: 'end-to-end',
          include: endToEnd.map((folder) => `${folder}/*.test.ts`),
          exclude,
          sequence: { groupOrder: 0 },
          maxWorkers: 5,
        },
      },
      {
        extends: true,
        test: {
          name: 'unit',
          include: ['{packages,apps,examples,tooling}/**/*.test.ts'],
          exclude: [...exclude, ...endToEnd],
          sequence: { groupOrder: 1 },
          // Left alone, Vitest spares one core, which on two is half of them.
          maxWorkers: '100%',
        },
      },
    ],
    coverage: { provider: 'v8', include: ['packages/*/src/**', 'apps/*/src/**'], exclude: testFileGlobs },
  },
});
