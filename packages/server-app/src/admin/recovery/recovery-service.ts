import { isLicError, LicError, type PeerId } from '@lic/interfaces';
import {
  afterRejoin,
  afterRepair,
  nextSteps,
  type RecoveryRequest,
  recoveryRequestSchema,
  stepsText,
  type TriadSituation,
} from '@lic/protocol/internal';
import * as z from 'zod';
import type { UpgradeHoldParts } from '../../cluster/members/upgrade-hold.ts';
import { peerTooOld } from '../../cluster/peers/supported-releases.ts';
import type { ServerContext } from '../../cluster/replica/context.ts';
import { serverFactsSchema } from '../../cluster/replica/server-facts.ts';
import { findEndpoint } from '../verbs/find-endpoint.ts';
import { type AdminOutcome, type OutcomeOf, outcomeSchema } from '../verbs/verbs.ts';
import { givenUpLines } from './given-up-lines.ts';
import type { OtherServer, RecoveredPeer } from './recovery-checks.ts';
import type { RecoveryVerbs } from './recovery-verbs.ts';
import { findGivenUp, type RejoinPreviewParts } from './rejoin-preview.ts';
import { rejoinRollbackWarning } from './rejoin-rollback.ts';
import { findRejoinTarget, type RejoinTarget, type RejoinTargetParts, rejoinRefusal } from './rejoin-target.ts';

type RejoinRequest = Extract<RecoveryRequest, { verb: 'rejoin' }>;
type ForwardableRequest = Exclude<RecoveryRequest, RejoinRequest>;

export interface RecoveryServiceParts
  extends Omit<RejoinTargetParts & RejoinPreviewParts & UpgradeHoldParts, 'roster'>,
    Pick<ServerContext, 'logger'> {
  readonly roster: Pick<ServerContext['roster'], 'servers' | 'nameOf'>;
  readonly departures: Pick<ServerContext['departures'], 'leave'>;
  /** See `StatusService.situation`. */
  readonly situation: () => Promise<TriadSituation | undefined>;
  readonly verbs: RecoveryVerbs;
  /** Keeps one of several processes with one identity, by its boot id. Default: this process. */
  keepProcess(peer: PeerId, bootId: string | undefined): Promise<void>;
}

/** How long a server may take for a forwarded verb, and for its facts, ms. */
const forwardMs = 10_000;
const factsMs = 1_000;

/** What a recovered server says of itself. */
const recoveredSchema = z.object({ refusesLeader: z.boolean() });

/**
 * Carries out `repair`, `rejoin`, `form` and `recover`, which need no quorum. Except for `rejoin`, a verb that names
 * another server is forwarded to it over the authenticated peer link. Each request is answered before its work begins.
 */
export class RecoveryService {
  readonly #parts: RecoveryServiceParts;

  constructor(parts: RecoveryServiceParts) {
    this.#parts = parts;
    parts.calls.handle('life.run', async (params, from) => {
      const request = recoveryRequestSchema.safeParse(params);
      if (!request.success || request.data.verb === 'rejoin')
        throw new LicError('ADMIN_FAILED', 'This server runs a different version and does not know this command.', {
          details: { reason: 'UNKNOWN_COMMAND' },
        });
      parts.logger.warn('received an admin request from a peer', { from, verb: request.data.verb });
      return this.#runHere(request.data);
    });
    const recovered = (params: unknown, id: PeerId): RecoveredPeer => ({
      ...recoveredSchema.parse(params),
      id,
      name: parts.roster.nameOf(id),
    });
    parts.calls.handle('life.checkSuperseded', async (params, id) => {
      await parts.verbs.checkGivingWay?.(recovered(params, id), parts.roster.nameOf(parts.self));
      return null;
    });
    parts.calls.handle('life.superseded', (params, id) => parts.verbs.giveWayTo?.(recovered(params, id)) ?? false);
  }

  /**
   * Throws `LicError`s with the codes of the verbs (docs/run/failures.md), or with the code of the link to the
   * named server.
   */
  async run(request: ForwardableRequest): Promise<AdminOutcome> {
    const { roster, self, calls } = this.#parts;
    if (request.verb === 'form') return this.#runHere(request);
    const target = request.server === undefined ? self : findEndpoint(roster.servers, request.server).id;
    // All servers are notified of the process that continues, so any of them can be asked.
    if (request.verb === 'recover' && request.keep !== undefined) return this.#keep(target, request.keep);
    if (target === self) return this.#runHere(request);
    const { server: _, ...there } = request;
    return outcomeSchema.parse(await calls.call(target, 'life.run', there, forwardMs));
  }

  /** Never forwarded: only a credential that this server accepts may make it give up its data. */
  async rejoin({ server, join, dryRun }: RejoinRequest, record: () => Promise<void>): Promise<AdminOutcome> {
    const { roster, self, verbs, departures, situation } = this.#parts;
    const name = roster.nameOf(self);
    const named = server === undefined ? undefined : findEndpoint(roster.servers, server);
    if (named !== undefined && named.id !== self) {
      const why = `this request was sent to ${name} and cannot be forwarded. Run the command on ${named.name}, or specify that server's address and token.`;
      throw rejoinRefusal(named.name, 'NOT_THIS_SERVER', why);
    }
    const findTarget = () => findRejoinTarget(this.#parts, findEndpoint(roster.servers, join));
    const preview = async (target: RejoinTarget) => {
      const givenUp = await findGivenUp(this.#parts, target);
      return { givenUp, lines: givenUpLines(givenUp, { server: name, join: target.server.name }) };
    };
    const stepsAfter = async (target: RejoinTarget) => {
      const now = await situation();
      return now === undefined ? [] : nextSteps(afterRejoin(now, target.server.name));
    };
    const rollbackWarning = (target: RejoinTarget) => rejoinRollbackWarning(this.#parts, name, target);
    const isDryRun = dryRun === true;
    const run = () => verbs.rejoin({ name, isDryRun, findTarget, preview, stepsAfter, rollbackWarning, record });
    return isDryRun ? run() : departures.leave(run);
  }

  async #runHere({ verb }: ForwardableRequest): Promise<AdminOutcome> {
    const { roster, self, verbs, situation } = this.#parts;
    const nameOf = (id: PeerId): string => roster.nameOf(id);
    // A survey can wait for seconds, and a forwarded verb has time for only one.
    let survey: Promise<TriadSituation | undefined> | undefined;
    const currentSituation = () => (survey ??= situation());
    const stepsAfterRepair = async () => {
      const now = await currentSituation();
      return now === undefined ? [] : nextSteps(afterRepair(now));
    };
    try {
      return await verbs[verb]({
        name: nameOf(self),
        nameOf,
        others: () => this.#others(),
        stalled: () => this.#stalled(),
        supersedeOthers: (own) => this.#supersedeOthers(own),
        stepsAfterRepair,
      });
    } catch (error) {
      const dependsOnOthers = isLicError(error) && error.details['others'] !== undefined;
      throw dependsOnOthers ? withRemedy(error, await currentSituation()) : error;
    }
  }

  async #keep(peer: PeerId, keep: true | string): Promise<OutcomeOf<'recover'>> {
    const { keepProcess, self, roster } = this.#parts;
    if (keep === true && peer !== self) {
      throw new LicError(
        'ADMIN_FAILED',
        'Specify the boot id of the process to keep, as shown by `lic status`. Alternatively, connect directly to that process and run the command without a boot id.',
        { details: { reason: 'BOOT_ID_NEEDED' } },
      );
    }
    await keepProcess(peer, keep === true ? undefined : keep);
    const server = roster.nameOf(peer);
    return {
      message: `The process that you chose for ${server} will keep running. Stop the other process; the servers now reject its connections.`,
      result: { server, kept: keep === true ? 'this' : keep },
    };
  }

  /** A server that does not answer keeps its log, and is reported as another instance. */
  async #supersedeOthers(own: Pick<RecoveredPeer, 'refusesLeader'>): Promise<readonly string[]> {
    const { calls, roster, self } = this.#parts;
    const others = roster.servers.filter(({ id }) => id !== self);
    const checks = others.map(({ id }) => calls.call(id, 'life.checkSuperseded', own, factsMs));
    for (const check of await Promise.allSettled(checks))
      if (check.status === 'rejected' && isLicError(check.reason, 'STORE_FULL')) throw check.reason;
    const answers = others.map(async ({ id, name }) => {
      const givesWay = await calls.call(id, 'life.superseded', own, factsMs).catch(() => false);
      return givesWay === true ? [name] : [];
    });
    return (await Promise.all(answers)).flat();
  }

  #stalled(): readonly string[] {
    const { roster, peers } = this.#parts;
    return roster.servers.filter(({ id }) => peers.failureOf(id)?.reason === 'silent').map(({ name }) => name);
  }

  /** Throws `PEER_TOO_OLD`: such a server is running, and may be serving, so it must not count as lost. */
  async #others(): Promise<readonly OtherServer[]> {
    const { calls, roster, peers, self } = this.#parts;
    const others = roster.servers.filter(({ id }) => id !== self);
    const tooOld = others.find(({ id }) => peers.failureOf(id)?.reason === 'too-old');
    if (tooOld !== undefined) throw peerTooOld(tooOld);
    return Promise.all(
      others.map(async ({ id, name }): Promise<OtherServer> => {
        try {
          const { state, history } = serverFactsSchema.parse(await calls.call(id, 'status.facts', null, factsMs));
          const isSuperseded = history?.newer.includes(self) || history?.others.some((other) => other.id === self);
          return { name, state, isSuperseded: isSuperseded === true };
        } catch {
          return { name, state: 'unreachable' };
        }
      }),
    );
  }
}

/** A refusal that depends on the other servers says only what is wrong. The remedy is the same as in the status. */
function withRemedy(refusal: LicError, situation: TriadSituation | undefined): LicError {
  const { code, message, details } = refusal;
  const steps = situation === undefined ? [] : nextSteps(situation);
  if (steps.length > 0)
    return new LicError(code, `${message} ${stepsText(steps)}`, { details: { ...details, nextSteps: steps } });
  if (code !== 'REPAIR_NOT_POSSIBLE') return refusal;
  return new LicError(code, `${message} If no other server has a copy of the data, see \`lic recover\`.`, { details });
}
