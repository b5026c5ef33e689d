// Runs short tests in one worker, in the order of the command line, and prints a line of JSON after each file.
import { join } from 'node:path';
import { BaseSequencer, type TestModule, type TestSpecification } from 'vitest/node';
import base from '../../vitest.config.ts';

class GivenOrder extends BaseSequencer {
  override sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const rankOf = ({ moduleId }: TestSpecification): number => process.argv.indexOf(moduleId);
    return Promise.resolve(files.sort((one, other) => rankOf(one) - rankOf(other)));
  }
}

const onTestModuleEnd = (module: TestModule): void =>
  console.log(`\n${JSON.stringify({ testFile: module.relativeModuleId, ok: module.ok(), ...module.meta() })}`);

const test = {
  ...base.test,
  projects: undefined,
  root: process.cwd(),
  exclude: ['**/node_modules/**', '**/dist/**', '**/*.{ci,long}.test.ts'],
  setupFiles: ['../vitest/seeds.ts', 'record-reach.ts'].map((path) => join(import.meta.dirname, path)),
  sequence: { sequencer: GivenOrder },
  reporters: [{ onTestModuleEnd }],
};

export default { ...base, test };
