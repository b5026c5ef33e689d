import { runtime } from '@lic/runtime';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { describe, it, onTestFinished } from 'vitest';
import { OfficeDirectory } from '../directory/office-directory.ts';
import { testOfficeStore } from './index.ts';

const hurried = { ...runtime, monotonic: () => runtime.monotonic() * 1000 };

testOfficeStore(
  { describe, it },
  {
    name: 'directory',
    async makePlace() {
      const directory = await TemporaryDirectory.make();
      onTestFinished(() => directory[Symbol.asyncDispose]());
      return ({ isImpatient }) => new OfficeDirectory(directory.path, isImpatient ? hurried : runtime);
    },
  },
);
