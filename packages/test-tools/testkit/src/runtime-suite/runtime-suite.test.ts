import type { Runtime } from '@lic/interfaces';
import { describe, expect, it } from 'vitest';
import { type CollectedCase, collectCases } from '../suite/collected-cases.ts';
import { casesWithoutMutant, missedBy } from '../suite/mutants.ts';
import { testRuntime } from './runtime-suite.ts';
import type { RuntimeCapabilities, RuntimeCapability } from './runtime-world.ts';
import { runtimeMutants } from './testing/runtime-mutants.ts';
import { virtualRuntimeWorld } from './testing/virtual-runtime-world.ts';

testRuntime(
  { describe, it },
  {
    name: 'virtual',
    // A virtual timer keeps no process alive.
    capabilities: { canKeepAlive: false, canStepWall: true, isRepeatable: true },
    makeWorld() {
      const { timersKeepingAlive: _, ...world } = virtualRuntimeWorld();
      return Promise.resolve(world);
    },
  },
);

const all = { canKeepAlive: true, canStepWall: true, isRepeatable: true };

/** The suite's cases on the virtual runtime behind `wrap`. */
function casesOf(
  wrap: (inner: Runtime) => Runtime = (inner) => inner,
  capabilities: RuntimeCapabilities = { ...all },
): CollectedCase[] {
  const makeWorld = () => Promise.resolve(virtualRuntimeWorld(wrap));
  return collectCases((runner) => testRuntime(runner, { name: 'broken', capabilities, makeWorld }));
}

describe('runtime suite', () => {
  it.each(runtimeMutants)('notices a runtime that $deed', async (mutant) => {
    expect(await missedBy(mutant, casesOf(mutant.broken))).toEqual([]);
  });

  it('has a mutant for every case', () => {
    expect(casesWithoutMutant(runtimeMutants, casesOf())).toEqual([]);
  });

  it.each(Object.keys(all) as RuntimeCapability[])('notices a manifest without %s where it is there', async (name) => {
    const manifestCase = casesOf(undefined, { ...all, [name]: false }).find((one) => one.name.includes(name));
    expect(await manifestCase?.run()).toBeInstanceOf(Error);
    expect(
      await casesOf()
        .find((one) => one.name.includes(name))
        ?.run(),
    ).toBeUndefined();
  });
});
