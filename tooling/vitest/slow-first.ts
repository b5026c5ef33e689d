import { BaseSequencer, type TestSpecification } from 'vitest/node';

/** Test files that are slow for their size. */
const slowFiles: readonly string[] = [
  'labs/conformance/src/conformance.ci.test.ts',
  'apps/server/e2e/windows/windows.ci.test.ts',
  'apps/server/e2e/shared-log.ci.test.ts',
  'apps/server/e2e/console/console.ci.test.ts',
  'apps/server/e2e/released/upgrade.long.test.ts',
  'apps/server/e2e/browser/page.ci.test.ts',
  'packages/consensus-etcd/src/engine/contract.ci.test.ts',
  'apps/server/e2e/run-and-agent.test.ts',
  'apps/server/e2e/commands.ci.test.ts',
  'apps/server/e2e/triad.test.ts',
  'apps/server/e2e/borrow.ci.test.ts',
  'apps/server/e2e/getting-started.ci.test.ts',
  'apps/server/e2e/released/side-by-side.ci.test.ts',
  'packages/simulator/src/seeds/seeds.ci.test.ts',
  'packages/simulator/src/planted/planted-search.test.ts',
  'packages/simulator/src/triad/reconnect-storm.test.ts',
  'tooling/models.ci.test.ts',
  'apps/server/e2e/company/company.long.test.ts',
  'labs/fault-lab/src/fault-lab.long.test.ts',
  'labs/fault-lab/src/matrix/matrix.long.test.ts',
  'apps/server/e2e/installed/npm.long.test.ts',
  'apps/server/e2e/operations/image.long.test.ts',
];

/**
 * Starts the slow files first, so that no CPU is idle while the last of them runs. Without durations of an earlier
 * run, vitest orders files by size.
 */
export class SlowFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const isSlow = ({ moduleId }: TestSpecification): boolean => slowFiles.some((path) => moduleId.endsWith(path));
    const sorted = await super.sort(files);
    return [...sorted.filter(isSlow), ...sorted.filter((file) => !isSlow(file))];
  }
}
