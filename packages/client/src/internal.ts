// Code for Node that only the `lic` command uses. It may change in any version.
export { postToVendor } from './node/activation/post-to-vendor.ts';
export { checkedVendorUrl } from './node/activation/vendor-request.ts';
