// Virtual time and seeded randomness, for lic's own packages. Users import them from `@lic/testkit`.
export { hashBytes, hashText } from '../virtual/fnv.ts';
export { type SeededRandom, seededRandom } from '../virtual/random.ts';
export { type VirtualClockOptions, type VirtualRuntime, virtualEpochMs } from '../virtual/virtual-runtime.ts';
export { createVirtualWorld, type RunLimits, type VirtualWorld } from '../virtual/virtual-world.ts';
