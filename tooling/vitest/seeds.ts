import fc from 'fast-check';

// A property test without a seed of its own gets the same inputs in every run, so that a commit fails only for its own
// faults. The long tests use random seeds, and a failure prints the value for LIC_SEED.
const seed = process.env.LIC_SEED ?? (process.env.LIC_LONG === '1' ? undefined : '1');
if (seed !== undefined) fc.configureGlobal({ seed: Number(seed) });
