import Stripe from 'stripe';

/** The first version in which an invoice and its lines have a `parent`, and a payment has an event of its own. */
const apiVersionMin = '2025-03-31';

/** Throws if an event has an older format, in which no invoice would seem to pay for a subscription. */
export function checkApiVersion({ api_version: version }: Stripe.Event): void {
  // A version begins with its date, so versions sort as text.
  if (!version || version >= apiVersionMin) return;
  throw new Error(
    `The event has Stripe's API version ${version}, but the webhook needs ${apiVersionMin} or later. Replace the endpoint with one of version ${Stripe.API_VERSION}. A repeated event keeps its version, so post this event's order yourself.`,
  );
}
