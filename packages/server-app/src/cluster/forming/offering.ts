import { errorMessage, type Logger, type PeerId } from '@lic/interfaces';
import { absentIncarnation } from '@lic/interfaces/internal';
import * as z from 'zod';
import type { PeerCalls } from '../peers/peer-calls.ts';
import type { PeerEndpoint } from '../peers/peer-endpoint.ts';
import { formedSchema } from './directory-record.ts';
import type { DirectoryRecordStore } from './directory-record-store.ts';

/** How long a peer may take to answer, ms. That includes the peer's disk write. */
export const answerMsMax = 2_000;

const stateSchema = z.strictObject({
  kind: z.enum(['empty', 'data', 'formed']),
  incarnation: z.string().min(1).max(64),
  licenseHash: z.string(),
  isNew: z.boolean(),
  formed: formedSchema.nullable(),
});

/** What a server reports to its peers before it has joined a triad. */
export type PeerState = z.infer<typeof stateSchema>;

/** The answer of one other server; `state` is undefined without one. */
export interface PeerView {
  readonly endpoint: PeerEndpoint;
  readonly state: PeerState | undefined;
}

/** Asks one other server. Never rejects. */
export async function ask(calls: PeerCalls, endpoint: PeerEndpoint): Promise<PeerView> {
  try {
    return { endpoint, state: stateSchema.parse(await calls.call(endpoint.id, 'forming.state', null, answerMsMax)) };
  } catch {
    return { endpoint, state: undefined };
  }
}

/** The server that makes an offer. */
export interface Offerer {
  readonly calls: PeerCalls;
  readonly logger: Logger;
  readonly self: PeerId;
  readonly endpoints: readonly PeerEndpoint[];
  readonly licenseHash: string;
  readonly isNew: boolean;
}

/**
 * Offers the servers in `views` to form a triad; the license's other servers count as absent. Once all have stored the
 * offer, this server's directory is formed, and the others are notified. Otherwise returns what it waits for.
 */
export async function offerTo(
  offerer: Offerer,
  recordStore: DirectoryRecordStore,
  views: readonly PeerView[],
): Promise<string> {
  const { self, endpoints, calls, licenseHash, logger } = offerer;
  const incarnations = new Map(views.map(({ endpoint, state }) => [endpoint.id, state?.incarnation ?? '']));
  incarnations.set(self, recordStore.record.incarnation);
  const members = byRank(endpoints).map(({ id }) => ({ id, incarnation: incarnations.get(id) ?? absentIncarnation }));
  const isPartial = incarnations.size < endpoints.length;
  // An absent server may not have been started with `--new`.
  const isNew = offerer.isNew && !isPartial && views.every(({ state }) => state?.isNew === true);
  const offer = await recordStore.offer(members, licenseHash, isNew, isPartial ? self : undefined);
  const callAll = (method: string) =>
    Promise.allSettled(views.map(({ endpoint }) => calls.call(endpoint.id, method, offer, answerMsMax)));

  const answers = await callAll('forming.offer');
  const refusedAt = answers.findIndex(({ status }) => status === 'rejected');
  if (refusedAt !== -1) {
    const answer = answers[refusedAt] as PromiseRejectedResult;
    return `${views[refusedAt]?.endpoint.name} has not agreed yet: ${errorMessage(answer.reason)}`;
  }
  await recordStore.confirm(offer);
  logger.info('the triad has formed', { instance: offer.formation.instance, isNew });
  // A server that misses this call learns the outcome when it polls.
  void callAll('forming.formed');
  return '';
}

export function byRank(endpoints: readonly PeerEndpoint[]): readonly PeerEndpoint[] {
  return [...endpoints].sort((a, b) => a.rank - b.rank);
}

export function firstOf(endpoints: readonly PeerEndpoint[]): PeerEndpoint | undefined {
  return byRank(endpoints)[0];
}
