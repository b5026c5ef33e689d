/// <reference lib="esnext.disposable" preserve="true" />
/**
 * A real license server in the process of a test.
 *
 * @packageDocumentation
 */
export { startTestServer } from './start-test-server.ts';
export type { TestClientOptions, TestFeature, TestGrant, TestServer, TestServerOptions } from './test-server.ts';
