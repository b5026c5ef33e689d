import { postToVendor as post } from './activation/post-to-vendor.ts';
import { checkedVendorUrl as checked } from './activation/vendor-request.ts';

/**
 * Posts JSON to the vendor's service, and resolves to the text of an answer with status 200.
 *
 * @deprecated Only the `lic` command needs it. Products call `activateLicense`, or the client's `activate`.
 */
export const postToVendor: typeof post = post;

/**
 * Validates the URL of a vendor's service, and returns it without trailing slashes.
 *
 * @deprecated Only the `lic` command needs it. The client validates the URLs in its options itself.
 */
export const checkedVendorUrl: typeof checked = checked;
