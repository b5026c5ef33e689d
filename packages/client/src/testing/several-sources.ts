// The client loads this module on demand. Virtual time would not wait for that.
import '../node/order/source-order.ts';
import { onTestFinished, vi } from 'vitest';
import type { ProductClient } from '../client-interface.ts';
import { createClient } from '../node/sources/node-client.ts';
import type { ClientOptions } from '../options/options.ts';

/** A client for Node that searches through its sources, because two settings name servers. */
export function withSeveralSources({ servers, ...options }: ClientOptions): ProductClient {
  vi.stubEnv('ACME_LICENSE_SERVERS', servers[0]);
  vi.stubEnv('LIC_SERVERS', servers[1]);
  onTestFinished(() => void vi.unstubAllEnvs());
  return createClient({ ...options, vendor: 'acme' });
}
