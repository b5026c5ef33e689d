import { type License, sha256Hex } from '@lic/core';
import { LicError } from '@lic/interfaces';
import { sleep } from '@lic/runtime/internal/async';
import { ask } from '../../cluster/forming/offering.ts';
import type { PeerEndpoint } from '../../cluster/peers/peer-endpoint.ts';
import { peerTooOld } from '../../cluster/peers/supported-releases.ts';
import type { ServerContext } from '../../cluster/replica/context.ts';
import { factsTimeoutMs, serverFactsSchema } from '../../cluster/replica/server-facts.ts';

export interface RejoinTargetParts extends Pick<ServerContext, 'runtime' | 'timing' | 'self' | 'calls' | 'sightings'> {
  readonly license: { readonly initial: { readonly license: Pick<License, 'vendor'> } };
  readonly roster: Pick<ServerContext['roster'], 'nameOf'>;
  readonly peers: Pick<ServerContext['peers'], 'instance' | 'isUp' | 'isHeard' | 'failureOf'>;
}

/** An instance that has a leader, and one of its servers, which has proved a licensed key. */
export interface RejoinTarget {
  readonly server: PeerEndpoint;
  readonly instance: string;
  readonly ledgerVersion: number;
}

/** Servers without a link dial each other at least every 10 rounds. The command waits 15 s for its answer. */
const searchLimits = { rounds: 40, msMax: 6_000 } as const;

/** The stable `details.reason` of a refused rejoin. */
type Reason =
  | 'NOT_THIS_SERVER'
  | 'NOT_REACHED'
  | 'NO_LEADER'
  | 'OTHER_LEAVING'
  | 'OTHER_VENDOR'
  | 'SHARED_LOG'
  | 'IDENTITY_IN_USE'
  | 'RESTARTING'
  | 'FOLDER_FORMAT_UNKNOWN'
  | 'LICENSE_FILE';

/** `REPAIR_NOT_POSSIBLE` for a rejoin of `server`. */
export function rejoinRefusal(server: string, reason: Reason, why: string): LicError {
  return new LicError('REPAIR_NOT_POSSIBLE', `${server} can't rejoin: ${why}`, { details: { server, reason } });
}

/**
 * Waits until `server` shows that it belongs to another instance, which has a leader. Only what happens after the call
 * counts, since that server may just have failed. Throws `REPAIR_NOT_NEEDED`, `REPAIR_NOT_POSSIBLE` and `PEER_TOO_OLD`.
 */
export async function findRejoinTarget(parts: RejoinTargetParts, server: PeerEndpoint): Promise<RejoinTarget> {
  const { runtime, timing, self, roster, peers, sightings } = parts;
  const own = roster.nameOf(self);
  if (server.id === self)
    throw sameInstance(own, `${own} can't join itself. Specify a server from the instance to keep.`);
  const sinceMs = runtime.monotonic();
  const untilMs = sinceMs + Math.min(searchLimits.rounds * timing.roundMs, searchLimits.msMax);
  while (runtime.monotonic() < untilMs) {
    const target = peers.isUp(server.id) ? await overLink(parts, server) : fromMeeting(parts, server, sinceMs);
    if (target !== undefined) return target;
    await sleep(runtime, timing.roundMs);
  }
  const failure = peers.failureOf(server.id);
  if (failure?.reason === 'too-old') throw peerTooOld(server);
  if (sightings.since(server.id, sinceMs)?.priority?.isDissolving === true) {
    const why = `the instance of ${server.name} is losing its quorum, probably because one of its servers is rejoining another instance. Nothing has changed on ${own}. See \`lic status\` before you retry.`;
    throw rejoinRefusal(own, 'OTHER_LEAVING', why);
  }
  if (peers.isHeard(server.id) || sightings.since(server.id, sinceMs) !== undefined) {
    const why = `${server.name} can't find a leader, so it can't be joined yet. To keep its data, follow the next steps of \`lic status\` on ${server.name}.`;
    throw rejoinRefusal(own, 'NO_LEADER', why);
  }
  const detail = failure === undefined ? '' : ` (${failure.address}: ${failure.detail})`;
  const why = `${server.name} is not responding, or failed to authenticate${detail}. Check that it is running, that the two servers can connect, and that each server's license lists both.`;
  throw rejoinRefusal(own, 'NOT_REACHED', why);
}

function fromMeeting(parts: RejoinTargetParts, server: PeerEndpoint, sinceMs: number): RejoinTarget | undefined {
  const { self, roster, license, sightings } = parts;
  const priority = sightings.since(server.id, sinceMs)?.priority;
  if (priority === undefined) return undefined;
  if (priority.vendor !== sha256Hex(license.initial.license.vendor)) {
    const why = `the server that responds as ${server.name} serves another vendor's license. Correct its address in \`servers\`.`;
    throw rejoinRefusal(roster.nameOf(self), 'OTHER_VENDOR', why);
  }
  const { instance, ledgerVersion, isDissolving } = priority;
  if (ledgerVersion === undefined) throw peerTooOld(server);
  return isDissolving === true ? undefined : { server, instance, ledgerVersion };
}

/** Two servers have a link if they belong to the same instance, or if one of them belongs to none. */
async function overLink(parts: RejoinTargetParts, server: PeerEndpoint): Promise<RejoinTarget | undefined> {
  const { timing, self, roster, peers, calls } = parts;
  const instance = (await ask(calls, server)).state?.formed?.formation.instance;
  if (instance === undefined) return undefined;
  const own = roster.nameOf(self);
  if (instance === peers.instance)
    throw sameInstance(own, `${own} and ${server.name} already belong to the same instance. See \`lic status\`.`);
  const facts = await calls.call(server.id, 'status.facts', null, factsTimeoutMs(timing)).catch(() => undefined);
  if (facts === undefined) return undefined;
  const { state, ledgerVersion } = serverFactsSchema.parse(facts);
  return state === 'in-control' || state === 'standby' ? { server, instance, ledgerVersion } : undefined;
}

function sameInstance(server: string, message: string): LicError {
  return new LicError('REPAIR_NOT_NEEDED', message, { details: { server, reason: 'SAME_INSTANCE' } });
}
