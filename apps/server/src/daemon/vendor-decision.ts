// What the vendor has decided about a triad's servers, as `lic license pull` saves it for the running server.
import { join } from 'node:path';
import { endpointOf, startText } from '@lic/core/internal';
import * as z from 'zod';

const serverSchema = z.object({ address: z.string(), key: z.string() });

/** The schema of the saved file. */
export const vendorDecisionSchema = z.discriminatedUnion('kind', [
  z.object({
    /** The vendor's last file no longer names this server. */
    kind: z.literal('replaced'),
    /** The identity key that has pulled. A machine that gets a new key keeps its data directory. */
    identity: z.string(),
    atMs: z.number(),
    /** Whether the last file has none of the current servers. */
    isSecondPool: z.boolean(),
    /** The servers of the last file. */
    servers: z.array(serverSchema),
    /** These two are as for `accepted`, and are absent if the triad can admit nobody. */
    inForce: z.array(z.string()).optional(),
    joining: z.array(serverSchema).optional(),
  }),
  z.object({
    /** This server stays, and the vendor has accepted machines in place of others. */
    kind: z.literal('accepted'),
    identity: z.string(),
    /** The identity keys that were active at the pull. */
    inForce: z.array(z.string()),
    /** The accepted machines that are not active yet, the next to join first. */
    joining: z.array(serverSchema),
  }),
]);

/** A change of servers that the vendor has issued, and the active licenses don't have. */
export type VendorDecision = z.infer<typeof vendorDecisionSchema>;
/** The decision that has replaced this server. */
export type Replacement = Extract<VendorDecision, { kind: 'replaced' }>;

/** Where `lic license pull` saves a decision. It removes the file when the vendor's answer has none. */
export const vendorDecisionPath = (data: string): string => join(data, 'vendor-decision.json');

/** Says what has happened. The server can't tell a planned move from a mistake or a clone, so it blames nobody. */
export function replacementText({ atMs, isSecondPool, servers }: Replacement): string {
  const successors = servers.map(({ address }) => endpointOf(address)).join(', ');
  const effect = isSecondPool
    ? 'This server keeps granting seats, but no longer receives renewals.'
    : 'This server no longer receives renewals, but stays in the triad until its replacement is admitted.';
  return `The vendor replaced this server on ${startText(atMs)}, and the license is now for ${successors}. ${effect}`;
}

/** What to do about a replacement that was planned. */
export function plannedAdvice({ isSecondPool }: Replacement): string {
  return isSecondPool
    ? 'If this is a planned move, give your users the new addresses. Then stop and disable this server.'
    : 'If this is a planned replacement, admit the new server: follow the setup instructions that were printed on the new machine. Once the new server has joined, stop and disable this server.';
}

/** Says which machines wait to be admitted. */
export function acceptanceText(joining: readonly { readonly address: string }[]): string {
  const addresses = joining.map(({ address }) => endpointOf(address)).join(' and ');
  return joining.length === 1
    ? `The vendor has accepted a new server at ${addresses}. License renewals are suspended until that server has been admitted to the triad.`
    : `The vendor has accepted new servers at ${addresses}. License renewals are suspended until all of these servers have been admitted to the triad.`;
}
