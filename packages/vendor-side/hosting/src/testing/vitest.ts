// What the tests of other packages use, and what loads Vitest. It is not published.

export { bytesOf } from '../storage/testing/running-engine.ts';
export { testSharedStore } from '../storage/testing/shared-store-suite.ts';
export { entriesAt, StoreUser } from '../storage/testing/shared-store-world.ts';
export { testHostingStorage } from '../storage/testing/storage-suite.ts';
