import { BaseSequencer, type TestSpecification } from 'vitest/node';

/** Test files that are slow for their size. */
const slowFiles: readonly string[] = [
  'labs/conformance/src/conformance.ci.test.ts',
  'labs/conformance/src/hosted.ci.test.ts',
  'labs/conformance/src/released-clients.ci.test.ts',
  'labs/conformance/src/released-servers.ci.test.ts',
  'labs/e2e/src/windows/windows.ci.test.ts',
  'labs/e2e/src/operations/one-key.long.test.ts',
  'labs/e2e/src/shared-log.ci.test.ts',
  'labs/e2e/src/console/console.ci.test.ts',
  'labs/e2e/src/released/upgrade.ci.test.ts',
  'labs/e2e/src/browser/page.ci.test.ts',
  'packages/consensus-etcd/src/engine/contract.ci.test.ts',
  'labs/e2e/src/run-and-agent.ci.test.ts',
  'labs/e2e/src/commands.ci.test.ts',
  'labs/e2e/src/triad.test.ts',
  'labs/e2e/src/borrow.ci.test.ts',
  'labs/e2e/src/tutorials/tutorials.ci.test.ts',
  'labs/e2e/src/tutorials/build-a-server.ci.test.ts',
  'labs/e2e/src/tutorials/custom-command.ci.test.ts',
  'labs/e2e/src/released/side-by-side.ci.test.ts',
  'packages/test-tools/simulator/src/seeds/seeds.ci.test.ts',
  'packages/vendor-side/vendor-office/src/ten-years.ci.test.ts',
  'packages/vendor-side/vendor-office/src/sales/promise.ci.test.ts',
  'packages/test-tools/simulator/src/month/month.ci.test.ts',
  'packages/test-tools/simulator/src/planted/planted-search.ci.test.ts',
  'packages/test-tools/simulator/src/triad/reconnect-storm.ci.test.ts',
  'tooling/checks/models.ci.test.ts',
  'tooling/api/released-types.ci.test.ts',
  'tooling/release/nuget.long.test.ts',
  'labs/e2e/src/c/products.ci.test.ts',
  'labs/e2e/src/slurm/slurm.ci.test.ts',
  'labs/e2e/src/company/company.long.test.ts',
  'labs/fault-lab/src/fault-lab.long.test.ts',
  'labs/fault-lab/src/matrix/matrix.long.test.ts',
  'labs/e2e/src/installed/npm.long.test.ts',
  'labs/e2e/src/operations/image.long.test.ts',
];

/**
 * Starts each project's slow files first, so that no CPU is idle while the last of them runs. Without durations of an
 * earlier run, vitest orders files by size. A project's files stay together, because another project needs a new worker.
 */
export class SlowFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const isSlow = ({ moduleId }: TestSpecification): boolean => slowFiles.some((path) => moduleId.endsWith(path));
    const sorted = await super.sort(files);
    return [...new Set(sorted.map(({ project }) => project))].flatMap((project) => {
      const own = sorted.filter((file) => file.project === project);
      return [...own.filter(isSlow), ...own.filter((file) => !isSlow(file))];
    });
  }
}
