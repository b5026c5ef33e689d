// Code for Node that only the `lic` command uses. It may change in any version.

export { createServerClient } from './client.ts';
export { deferAcknowledgement } from './grants/grant.ts';
export { keyVariable, pauseOf } from './node/activation/hosted-key.ts';
export {
  type HostedChoice,
  listHostedActivations,
  presentRecord,
  type RecordLookup,
} from './node/activation/hosted-lookup.ts';
export { type HostedRecord, parseHostedRecord } from './node/activation/hosted-record.ts';
export { postToVendor } from './node/activation/post-to-vendor.ts';
export { checkedVendorUrl } from './node/activation/vendor-request.ts';
export { HostedRoute } from './node/hosted/hosted-route.ts';
export { ProxyFallbackDialer } from './node/hosted/proxy-fallback-dialer.ts';
export { createRoutedClient } from './node/sources/node-client.ts';
