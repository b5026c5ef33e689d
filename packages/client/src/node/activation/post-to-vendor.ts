import type { VendorRequest } from './vendor-request.ts';

/**
 * Posts JSON to the vendor's service, and resolves to the text of an answer with status 200.
 *
 * Rejects with `INVALID_ARGUMENT`, the service's refusal, `ACTIVATION_UNAVAILABLE`, or the signal's reason.
 */
export async function postToVendor(request: VendorRequest): Promise<string> {
  // Most runs of a product post nothing, and need not load Node's HTTP client.
  return (await import('./post.ts')).post(request);
}
