import { runtime as node } from '@lic/runtime';
import { browserRuntime as browser } from '@lic/runtime/internal/testing';
import { describe, it } from 'vitest';
import { testRuntime } from './runtime-suite.ts';

const real = { canStepWall: false, isRepeatable: false };

testRuntime(
  { describe, it },
  {
    name: 'Node',
    capabilities: { ...real, canKeepAlive: true },
    makeWorld: () =>
      Promise.resolve({
        runtime: node,
        run: (promise) => promise,
        timersKeepingAlive: () => process.getActiveResourcesInfo().filter((kind) => kind === 'Timeout').length,
      }),
  },
);

testRuntime(
  { describe, it },
  {
    name: 'browsers',
    capabilities: { ...real, canKeepAlive: false },
    makeWorld: () => Promise.resolve({ runtime: browser, run: (promise) => promise }),
  },
);
