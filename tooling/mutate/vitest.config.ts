import { join } from 'node:path';
import base from '../../vitest.config.ts';
import { collectorFlags } from '../vitest/v8-flags.mjs';

const [runner, setupFiles] = ['runner.ts', '../vitest/seeds.ts'].map((path) => join(import.meta.dirname, path));
const test = { ...base.test, projects: undefined, root: process.cwd(), runner, setupFiles, execArgv: collectorFlags };

// A snapshot that is written under a fault would make later tests fail without one.
export default { ...base, test: { ...test, update: 'none' } };
