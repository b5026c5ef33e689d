// Code that only lic's own packages use. It may change in any version.
export { firstIndexIn, keysOf } from './keys.ts';
export { whyNoLocalCluster } from './local-cluster/why-no-local-cluster.ts';
export { decodeBatch } from './log/batch.ts';
export { type LogReader, peekLog } from './log/peek-log.ts';
export { checkNamespaceEmpty, type LogSeed, seedLog } from './log/seed-log.ts';
