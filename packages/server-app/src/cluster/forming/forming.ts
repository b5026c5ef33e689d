import {
  type Cause,
  errorMessage,
  isLicError,
  LicError,
  type Logger,
  type PeerId,
  type Runtime,
  type TroubleCode,
} from '@lic/interfaces';
import { absentIncarnation } from '@lic/interfaces/internal';
import { troubleCauseOf } from '@lic/runtime/internal/system-errors';
import type { PeerCalls } from '../peers/peer-calls.ts';
import type { PeerEndpoint } from '../peers/peer-endpoint.ts';
import { peerTooOld } from '../peers/supported-releases.ts';
import type { TriadPeers } from '../peers/triad-peers.ts';
import { type FormedRecord, formedSchema, isPartial } from './directory-record.ts';
import type { DirectoryRecordStore } from './directory-record-store.ts';
import type { FormationOverride } from './formation-override.ts';
import { answerMsMax, ask, byRank, firstOf, offerTo, type PeerState, type PeerView } from './offering.ts';
import { WakeSignal } from './wake-signal.ts';

export type { FormedRecord } from './directory-record.ts';

/** Options for forming a triad. */
export interface FormTriadOptions {
  readonly runtime: Runtime;
  readonly logger: Logger;
  /** The record of this server's data directory. */
  readonly recordStore: DirectoryRecordStore;
  readonly network: Pick<TriadPeers, 'setInstance' | 'onChange' | 'refusals' | 'failureOf'>;
  readonly calls: PeerCalls;
  readonly self: PeerId;
  /** The license's servers, this one among them. */
  readonly endpoints: readonly PeerEndpoint[];
  readonly licenseHash: string;
  /** Started `--new`. */
  readonly isNew: boolean;
  /** An operator's `lic form`. */
  readonly override: FormationOverride;
  readonly signal: AbortSignal;
  /** Called whenever what it waits for changes, with a sentence for status and log. */
  onWaiting(reason: string, cause: Cause<TroubleCode>): void;
}

/**
 * The triad that this server belongs to. With an `incarnation` that the formation names it is a member, otherwise a
 * learner.
 */
export interface JoinedTriad {
  readonly formed: FormedRecord;
  readonly incarnation: string;
  /** An operator's `lic recover` is not in the log yet. */
  readonly isRecovering: boolean;
}

/** What the forming waits for. */
interface Wait {
  readonly reason: string;
  readonly cause: Cause<TroubleCode>;
}

/** A wait that ends once the other servers are up. */
const plainWait = (reason: string): Wait => ({ reason, cause: { code: 'FORMING' } });
/** A wait that may need an administrator. */
const blocked = (reason: string): Wait => ({ reason, cause: { code: 'OTHER' } });

/** How often the peers are asked while no change is reported, ms. */
const pollMs = 200;
/**
 * Forms the triad or finds the one that this directory belongs to (guarantee M1 Forming). Resolves
 * once this server's directory is durably `formed`; until then it reports what it waits for. Keeps answering peers that
 * have yet to form. Rejects with the signal's reason, or what the store throws.
 */
export async function formTriad(options: FormTriadOptions): Promise<JoinedTriad> {
  const { runtime, logger, network, signal, recordStore } = options;
  const wake = new WakeSignal(runtime, signal);
  network.onChange(() => wake.raise());
  options.override.onActivated(() => wake.raise());
  answerPeers(options, recordStore, () => wake.raise());

  let lastReason = '';
  for (;;) {
    const { formed, incarnation, recovering } = recordStore.record;
    if (formed !== undefined) {
      network.setInstance(formed.formation.instance);
      return { formed, incarnation, isRecovering: recovering === true };
    }
    signal.throwIfAborted();
    const { reason, cause } = await takeStep(options, recordStore);
    // A call of a peer may have formed it meanwhile.
    if (recordStore.kind === 'formed') continue;
    if (reason !== lastReason) {
      lastReason = reason;
      logger.info(`forming: ${reason}`);
      options.onWaiting(reason, cause);
    }
    await wake.wait(pollMs);
  }
}

function answerPeers(
  { calls, self, endpoints, licenseHash, isNew, override }: FormTriadOptions,
  recordStore: DirectoryRecordStore,
  onChange: () => void,
): void {
  calls.handle('forming.state', (): PeerState => {
    const { incarnation, formed = null } = recordStore.record;
    return { kind: recordStore.kind, incarnation, licenseHash, isNew, formed };
  });
  calls.handle('forming.offer', async (params, from) => {
    const offer = formedSchema.parse(params);
    if (from !== firstOf(endpoints)?.id && !isPartial(offer))
      throw new LicError('OFFER_REFUSED', 'Only the server with the lowest rank can initiate triad formation.');
    if (offer.licenseHash !== licenseHash) {
      throw new LicError(
        'LICENSE_DIFFERS',
        `The hash of this server's license is ${licenseHash}, not ${offer.licenseHash}.`,
      );
    }
    await recordStore.agree(offer, self, from);
    return null;
  });
  calls.handle('forming.word', () => {
    override.activate();
    return null;
  });
  calls.handle('forming.formed', async (params) => {
    await recordStore.confirm(formedSchema.parse(params));
    onChange();
    return null;
  });
}

/** Takes the next step. Returns what it waits for, which means nothing once the directory is formed. */
async function takeStep(options: FormTriadOptions, recordStore: DirectoryRecordStore): Promise<Wait> {
  try {
    return await tryStep(options, recordStore);
  } catch (error) {
    // A retryable error, such as a full disk, is a reason to wait. Other errors end the forming.
    if (isLicError(error) && error.retryable) return { reason: errorMessage(error), cause: troubleCauseOf(error) };
    throw error;
  }
}

async function tryStep(options: FormTriadOptions, recordStore: DirectoryRecordStore): Promise<Wait> {
  const { self, endpoints, calls } = options;
  if (recordStore.kind === 'data') {
    return blocked(
      'the data directory contains a log, but no record of which triad it belongs to. To keep a copy and resync it from another server, run `lic repair SERVER --join OTHER`.',
    );
  }
  if (!endpoints.some(({ id }) => id === self))
    return blocked(`the license lists no server with this server's key, ${self}.`);

  const others = endpoints.filter(({ id }) => id !== self);
  const views = await Promise.all(others.map((endpoint) => ask(calls, endpoint)));
  const formed = views.filter(({ state }) => state?.formed != null);
  const { rejoining } = recordStore.record;
  if (rejoining !== undefined) {
    const chosen = formed.filter(({ state }) => state?.formed?.formation.instance === rejoining.instance);
    if (chosen.length > 0) return blocked(await joinFormed(recordStore, chosen));
    return blocked(
      `it has set its data aside to join the instance of ${rejoining.server}, and no server of that instance can be reached.`,
    );
  }
  if (formed.length > 0) return blocked(await joinFormed(recordStore, formed));
  const obstacle = obstacleOf(options, views);
  if (obstacle !== undefined) return blocked(obstacle);
  if (isPartial(recordStore.record.offer) || views.some(({ state }) => state === undefined)) {
    return formWithTwo(options, recordStore, views);
  }
  const first = firstOf(endpoints);
  if (first?.id !== self) return plainWait(`${first?.name} is about to start forming the triad.`);
  return blocked(await offerTo(options, recordStore, views));
}

/**
 * Joins the triad of peers that have formed. A linked peer knows this server's key, which is enough to become a
 * learner.
 */
async function joinFormed(recordStore: DirectoryRecordStore, views: readonly PeerView[]): Promise<string> {
  const triads = views.flatMap(({ endpoint, state }) =>
    state?.formed == null ? [] : { name: endpoint.name, formed: state.formed },
  );
  const [first, ...more] = triads;
  if (first === undefined) return '';
  const other = more.find(({ formed }) => formed.formation.instance !== first.formed.formation.instance);
  if (other !== undefined) {
    return `${first.name} and ${other.name} belong to different triads, ${first.formed.formation.instance} and ${other.formed.formation.instance}. One of their data directories is in the wrong place.`;
  }
  await recordStore.join(first.formed);
  return '';
}

/** Why no triad can form now; undefined if it can. */
function obstacleOf({ licenseHash, network }: FormTriadOptions, views: readonly PeerView[]): string | undefined {
  // Such a server can't be asked, and may belong to a triad already.
  const tooOld = views.find(({ endpoint }) => network.failureOf(endpoint.id)?.reason === 'too-old');
  if (tooOld !== undefined) return peerTooOld(tooOld.endpoint).message;
  for (const { endpoint, state } of views) {
    if (state !== undefined && state.licenseHash !== licenseHash) {
      return `${endpoint.name} has a different license: ${state.licenseHash} there, ${licenseHash} here. All servers need the same file.`;
    }
  }
  for (const { endpoint, state } of views) {
    if (state?.kind === 'data')
      return `${endpoint.name} has data from a triad, but no record of which one, so it can't form a new triad.`;
  }
  return undefined;
}

/**
 * Two of three servers form after an operator's `lic form`, or with an offer that resulted from one. The better-ranked
 * of the two makes the offer. The third server is admitted later (guarantee M1 Forming).
 */
async function formWithTwo(
  options: FormTriadOptions,
  recordStore: DirectoryRecordStore,
  views: readonly PeerView[],
): Promise<Wait> {
  const { self, endpoints, override, calls } = options;
  const missing = views.filter(({ state }) => state === undefined).map(({ endpoint }) => endpoint);
  const { offer, offeredBy } = recordStore.record;
  const pending = isPartial(offer) ? offer : undefined;
  if (pending !== undefined && offeredBy === self && !(override.isActive && missing.length === 1)) {
    // The third server may be back, but the other one may form with the pending offer at any moment.
    const named = pending.formation.members.filter(({ incarnation }) => incarnation !== absentIncarnation);
    const other = views.find(({ endpoint }) => endpoint.id !== self && named.some(({ id }) => id === endpoint.id));
    if (other?.state === undefined)
      return blocked(`${other?.endpoint.name} can't be reached. It was about to form a triad with this server.`);
    return blocked(await offerTo(options, recordStore, [other]));
  }
  const offerer = endpoints.find(({ id }) => id === offeredBy && id !== self);
  const isOffererMissing = missing.some(({ id }) => id === offeredBy);
  if (pending !== undefined && offerer !== undefined && !(override.isActive && isOffererMissing))
    return plainWait(`${offerer.name} is about to form a triad with this server.`);
  if (missing.length === 0) return plainWait('all servers are there.');
  if (missing.length > 1 || !override.isActive) return waitForMissing(options, missing);

  const present = endpoints.filter(({ id }) => missing.every((endpoint) => endpoint.id !== id));
  const first = byRank(present)[0];
  // A server with a pending offer accepts no other offer.
  if (first?.id === self || pending !== undefined)
    return blocked(
      await offerTo(
        options,
        recordStore,
        views.filter(({ state }) => state !== undefined),
      ),
    );
  if (first !== undefined) await calls.call(first.id, 'forming.word', null, answerMsMax).catch(() => {});
  return plainWait(`${first?.name} is about to start forming the triad.`);
}

function waitForMissing({ network }: FormTriadOptions, missing: readonly PeerEndpoint[]): Wait {
  const refusals = network.refusals();
  const named = missing.map(({ id, name }) => {
    const why = refusals.filter(({ peer }) => peer === id).map(({ code, message }) => `${code}: ${message}`);
    return why.length === 0 ? name : `${name} (${why.join('; ')})`;
  });
  const exit = missing.length === 1 ? ' To form without it, run lic form.' : '';
  const reason = `${named.join(' and ')} can't be reached. All servers must be up to form.${exit}`;
  const isRefused = missing.some(({ id }) => refusals.some(({ peer }) => peer === id));
  return isRefused ? blocked(reason) : plainWait(reason);
}
