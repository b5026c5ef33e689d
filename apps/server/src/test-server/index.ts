/// <reference lib="esnext.disposable" preserve="true" />
/**
 * Runs a real license server inside the process of a test, so that a product's tests need no license, keys or
 * installation. Import it from `@lic/server/testing`, and begin with {@link startTestServer}.
 *
 * @packageDocumentation
 */
export { startTestServer } from './start-test-server.ts';
export type { TestClientOptions, TestFeature, TestGrant, TestServer, TestServerOptions } from './test-server.ts';
