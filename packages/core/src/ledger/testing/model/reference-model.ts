import type { PolicyDocument } from '../../../policy/document.ts';
import type {
  AssignCommand,
  InitializeCommand,
  InstallCommand,
  LedgerCommand,
  PolicyPartCommand,
  ResetTimeCommand,
  RevokeCommand,
} from '../../commands/commands.ts';
import {
  changedSettingsVersion,
  frozenWaitVersion,
  lastingYieldVersion,
  ledgerVersions,
  policyPartsVersion,
} from '../../contract/ledger-versions.ts';
import { planReset } from '../../terms/reset-plan.ts';
import { denial } from './model-reasons.ts';
import type { Held, Waiting } from './model-records.ts';
import { type ModelDenial, type ModelGrant, type ModelReply, rejected } from './model-replies.ts';
import { ModelSpellings } from './model-spellings.ts';
import { activeParts, ahead, holdOf, isNamed, leaseOf, longerOf, type ModelFeature, poolsOf } from './model-terms.ts';

interface ModelLicense {
  readonly id: string;
  readonly supersedes?: readonly string[];
  readonly servers: readonly { readonly key: string }[];
  readonly features: readonly ModelFeature[];
}

/** A command whose grants and queue entries are named by key, and the pool of an `assign` by feature and version. */
export type ModelCommand = Exclude<LedgerCommand, AssignCommand> | (AssignCommand & { readonly from?: string });

/**
 * The rules of the ledger written for reading, not for speed: linear searches, no running counters, and no derived
 * state. It has no limits, and ends everything due immediately. Ids in commands are keys.
 */
export class ReferenceModel extends ModelSpellings {
  #policyParts: readonly PolicyPartCommand[] = [];

  constructor(command: InitializeCommand) {
    super(featuresOf(command), command);
    this.ledgerVersion = command.ledgerVersion;
    if (!command.isNew) this.beginWait(this.baseHoldMs());
    this.administrators.servers = serversOf(command);
  }

  apply(command: ModelCommand): ModelReply {
    // A second `open` does not even advance license time.
    if (command.kind === 'open') return rejected('FORMED_ALREADY');
    if (command.kind === 'waited' && this.ledgerVersion < frozenWaitVersion) return rejected('BAD_COMMAND');
    const isOfSettings = ['configure', 'retireSettings', 'prolongWait'].includes(command.kind);
    if (isOfSettings && this.ledgerVersion < changedSettingsVersion) return rejected('BAD_COMMAND');
    if (command.kind === 'policyPart' && this.ledgerVersion < policyPartsVersion) return rejected('BAD_COMMAND');
    const reply = this.#run(command);
    this.trim();
    const mayServe = (this.isOpen || this.wait !== null) && !this.isYielding;
    do if (mayServe) this.#serveOffers();
    while ((mayServe && (this.#drawForWaiter() || this.#shareWithWaiter())) || this.admitWaiters());
    return reply;
  }

  #applyPolicy(document: PolicyDocument): ModelReply {
    this.policy = document;
    this.#policyParts = [];
    this.followDomains();
    this.directory.keepFor(document);
    this.#passTime();
    return { kind: 'ok' };
  }

  #applyPolicyPart(command: PolicyPartCommand): ModelReply {
    const parts = [...(command.part === 0 ? [] : this.#policyParts), command];
    if (parts.length !== command.part + 1 || parts[0]?.revision !== command.revision) return rejected('BAD_COMMAND');
    const whole = parts.map(({ data }) => data).join('');
    if (command.textChars !== undefined) return this.#applyPolicy(JSON.parse(whole.slice(command.textChars)));
    this.#policyParts = parts;
    return { kind: 'ok' };
  }

  /** The earliest checkout that waits for a limit, and can join a share without exceeding any, does so. */
  #shareWithWaiter(): boolean {
    for (const entry of this.outside)
      for (const pool of this.open(entry)) {
        const isOwner = this.nameOf(pool, this.userOf(entry)) !== undefined;
        if (isNamed(pool) && (!isOwner || this.ownSeat([pool], entry) === undefined)) continue;
        const share = this.openShare(pool, entry);
        const count = share === null ? 0 : Math.min(entry.count, Math.floor(this.shareSeats(share) / pool.price));
        if (count < (entry.countMin ?? entry.count) || this.exceeded(pool, { ...entry, count }) !== undefined) continue;
        this.outside = this.outside.filter((one) => one !== entry);
        this.serve(entry, { pool, count });
        return true;
      }
    return false;
  }

  /** The first checkout of a key and feature that waits for a limit may draw from a booking that has unused seats. */
  #drawForWaiter(): boolean {
    const waiters = this.outside.filter(({ booking, book }) => booking !== undefined && book !== true);
    const isFirst = (one: Waiting): boolean =>
      waiters.find(({ booking, feature }) => booking === one.booking && feature === one.feature) === one;
    for (const entry of waiters.filter(isFirst)) {
      const bookings = this.held.filter((one) => one.booked !== undefined && one.booking === entry.booking);
      const hasSeats = bookings.some(({ count, ending }) => count > 0 && ending === null);
      const part = hasSeats ? this.allowedDraw(entry, this.open(entry)) : undefined;
      if (part === undefined) continue;
      this.outside = this.outside.filter((one) => one !== entry);
      this.serve(entry, part);
      return true;
    }
    return false;
  }

  /**
   * A queued checkout that needs no free seat is granted immediately. Others may share seats that one of them draws.
   */
  #serveOffers(): void {
    for (const entry of this.queue().filter(({ book }) => book !== true)) {
      const open = this.open(entry);
      const drawn = this.draws(entry).find(({ pool }) => open.some(({ key }) => key === pool.key));
      const part = drawn ?? this.ownSeat(open, entry) ?? this.firstOffered(open, entry);
      if (part !== undefined) this.serve(entry, part);
      if (drawn === undefined) continue;
      this.#serveOffers();
      return;
    }
  }

  /** Serves an entry together with the other parts of its booking, or none of them. */
  #assign(entry: Waiting, from: string | undefined): ModelGrant | undefined {
    const before = { held: [...this.held], waiting: this.waiting };
    const grants: ModelGrant[] = [];
    for (const one of this.partsOf(entry)) {
      const usable = this.open(one);
      const open = usable.filter(({ key }) => from === undefined || grants.length > 0 || key === from);
      const part = this.partFor(open, one, usable);
      if (part === undefined) {
        Object.assign(this, before);
        return undefined;
      }
      grants.push(this.serve(one, part));
    }
    return grants[0];
  }

  #run(command: Exclude<ModelCommand, InitializeCommand>): ModelReply {
    const isLater = command.kind === 'resetTime' || command.kind === 'install';
    this.calendar.apply(isLater ? { kind: 'tick', at: command.at } : command);
    this.#passTime();
    this.trim();
    this.#forgetSessions();
    this.admitWaiters();
    switch (command.kind) {
      case 'checkout':
      case 'cancel':
      case 'checkin':
      case 'goodbye':
      case 'acknowledge':
      case 'borrow':
      case 'consume':
        return this.answer(command);
      case 'resume':
        return this.resume(command);
      case 'assign': {
        const entry = this.entries().find(({ key }) => key === command.entry);
        if (entry === undefined) return rejected('UNKNOWN_ENTRY');
        if (this.outside.includes(entry)) return rejected('NO_SEATS');
        const client = this.clients.get(entry.session)!;
        if (this.closed(entry) !== null) return rejected('NOT_OPEN_YET');
        if (client.epoch !== command.epoch) return rejected('SUPERSEDED');
        const grant = this.#assign(entry, command.from);
        return grant === undefined ? rejected('NO_SEATS') : { kind: 'granted', epoch: client.epoch, grant };
      }
      case 'reclaim': {
        const client = this.clients.get(command.session);
        if (client === undefined) return rejected('UNKNOWN_SESSION');
        const things = [...this.heldBy(client), ...this.waitingOf(client)];
        const longest = things.length === 0 ? this.baseHoldMs() : Math.max(...things.map(({ holdMs }) => holdMs));
        const silentMs = command.silentMs - this.extraHoldMs();
        if (longest <= silentMs) this.endClient(client, 'reclaimed');
        for (const grant of this.heldBy(client)) if (grant.holdMs <= silentMs) this.end(grant, 'reclaimed', true);
        for (const entry of this.waitingOf(client))
          if (entry.holdMs <= silentMs)
            this.leave(entry, { type: 'ended', reason: 'reclaimed', isGrant: false, unreportedSince: null });
        return { kind: 'ok' };
      }
      case 'settle':
        for (const grant of this.named(command.grants)) if (grant.ending !== null) this.end(grant, 'revoked', true);
        return { kind: 'ok' };
      case 'disconnect': {
        const client = this.clients.get(command.session);
        if (client === undefined) return rejected('UNKNOWN_SESSION');
        if (client.epoch !== command.epoch) return rejected('SUPERSEDED');
        for (const grant of this.heldBy(client))
          if (grant.reclaim === 'disconnect') this.end(grant, 'disconnected', true);
        return { kind: 'ok' };
      }
      case 'revoke': {
        const grants = this.named(command.grants);
        for (const grant of grants) grant.ending ??= endingOf(command);
        return grants.length === 0 ? rejected('UNKNOWN_GRANT') : { kind: 'ok' };
      }
      case 'acceptBorrow':
        return this.acceptBorrow(command);
      case 'return':
        return this.giveBack(command.borrow);
      case 'install': {
        this.calendar.apply(command);
        if (command.precedesRecovery === true && this.ledgerVersion >= frozenWaitVersion) this.beginWait();
        const before = poolsOf(this.features).map(({ key }) => key);
        this.features = featuresOf(command);
        this.followVersions(before);
        this.administrators.servers = serversOf(command);
        for (const grant of this.held) if (!this.isLicensed(grant)) grant.ending ??= { reason: 'removed' };
        this.lingering = this.lingering.filter((one) => this.pool(one.pool) !== undefined);
        this.#passTime();
        return { kind: 'ok' };
      }
      case 'policy':
        return this.#applyPolicy(command.document);
      case 'policyPart':
        return this.#applyPolicyPart(command);
      case 'members':
        this.directory.change(command);
        this.#passTime();
        return { kind: 'ok' };
      case 'name': {
        const reply = this.name(command);
        this.#passTime();
        return reply;
      }
      case 'admin':
        return this.administrators.admin(command, this.timeMs);
      case 'act':
        return this.administrators.act(command, this.timeMs);
      case 'signIn':
        this.administrators.forgetExpired(this.finalTimeMs);
        return this.administrators.signIn(command, this.timeMs);
      case 'signOut':
        this.administrators.forgetExpired(this.finalTimeMs);
        return this.administrators.signOut(command);
      case 'notice':
        return this.administrators.notice(command, this.timeMs);
      case 'userAdd':
        return this.addUsers(command);
      case 'userRemove':
        return this.removeUsers(command.names);
      case 'userRequire':
        return this.requireKeys(command.on);
      case 'yield':
        this.isYielding = command.on;
        return { kind: 'ok' };
      case 'recover':
        if (command.endsYielding === true || this.ledgerVersion < lastingYieldVersion) this.isYielding = false;
        this.beginWait(command.isHosted === true ? this.baseHoldMs() : 0);
        this.recoveredAtMs = this.timeMs;
        this.administrators.signOutAll();
        if (command.isHosted !== true) for (const entry of this.entries()) entry.credential = undefined;
        return { kind: 'ok' };
      case 'extendLeases':
        this.leaseExtensionMs = command.byMs;
        return { kind: 'ok' };
      case 'configure':
        this.earlierSettings = longerOf(this.settings, this.earlierSettings ?? this.settings);
        this.settings = command.settings;
        return { kind: 'ok' };
      case 'retireSettings':
        if (!this.isYielding && !this.#hasEarlierHolds()) this.earlierSettings = undefined;
        return { kind: 'ok' };
      case 'prolongWait':
        this.prolongWait(command.settings);
        return { kind: 'ok' };
      case 'opened':
        this.isOpen = true;
        this.wait = null;
        return { kind: 'ok' };
      case 'waited':
        if (this.wait !== null) this.wait.waitedMs = Math.max(this.wait.waitedMs, Math.floor(command.totalMs));
        return { kind: 'ok' };
      case 'raiseVersion':
        return this.#raiseVersion(command.ledgerVersion);
      case 'resetTime':
        return this.#resetTime(command);
      case 'drain':
        return this.#needServer(command.server);
      // The model has no usage record, so it judges only the signer.
      case 'sign':
        return this.#needServer(command.key);
      case 'tick':
      case 'acceptTime':
      case 'clock':
      case 'incident':
        return { kind: 'ok' };
    }
  }

  #hasEarlierHolds(): boolean {
    const pools = poolsOf(this.features);
    const holds = new Map(pools.map((pool) => [pool.key, holdOf(leaseOf(pool, this.settings), this.settings)]));
    return (
      this.held.some(({ pool, holdMs }) => holds.get(pool) !== holdMs) ||
      this.waiting.some(({ holdMs }) => ![...holds.values()].includes(holdMs))
    );
  }

  #raiseVersion(version: number): ModelReply {
    if (version > ledgerVersions.max) return rejected('LEDGER_VERSION');
    if (version <= this.ledgerVersion) return rejected('VERSION_IN_FORCE');
    if (!this.isOpen && this.wait === null && version >= frozenWaitVersion)
      this.wait = { byName: new Map(), longestMs: this.longestHoldMs(), waitedMs: 0 };
    this.ledgerVersion = version;
    this.followDomains();
    this.#passTime();
    return { kind: 'ok' };
  }

  #needServer(key: string): ModelReply {
    return this.administrators.servers.includes(key) ? { kind: 'ok' } : rejected('UNKNOWN_SERVER');
  }

  /** Sessions are forgotten in the order of their ends, so one that ended during a lease extension delays later ones. */
  #forgetSessions(): void {
    for (const [id, ended] of this.past) {
      if (!this.calendar.isDue(ended)) return;
      this.past.delete(id);
    }
  }

  #resetTime(command: ResetTimeCommand): ModelReply {
    const plan = planReset(this.calendar.state, command);
    if (plan === undefined) return rejected('NO_TIME_STEP');
    this.calendar.apply(command);
    this.followReset(plan);
    this.#passTime();
    this.#forgetSessions();
    return { kind: 'ok' };
  }

  #passTime(): void {
    const { steps } = this.calendar.state;
    for (const over of [...this.lingering].sort((a, b) => steps.dueMs(a) - steps.dueMs(b))) {
      if (!this.calendar.isDue(over)) continue;
      this.lingering = this.lingering.filter((one) => one !== over);
      this.refill(over.booking, over.pool, over.count);
    }
    for (const over of this.borrowed.toSorted((a, b) => a.untilMs + a.marginMs - (b.untilMs + b.marginMs))) {
      if (over.untilMs + over.marginMs > this.finalTimeMs) continue;
      this.noteLapse(over);
      this.endBorrow(over);
    }
    this.denyWaiting();
    for (const entry of [...this.entries()].sort((a, b) => steps.dueMs(a) - steps.dueMs(b))) {
      if (!this.calendar.isDue(entry) || !this.entries().includes(entry)) continue;
      this.leave(entry, { type: 'denied', denial: this.#denyWaitOver(entry) });
    }
    for (const pool of poolsOf(this.features)) {
      if (this.isSpared(pool)) continue;
      const isOver = ahead(pool, this.timeMs).length < pool.parts.length && activeParts(pool, this.timeMs).length === 0;
      for (const grant of this.held.filter((one) => isOver && one.pool === pool.key)) this.end(grant, 'expired', true);
      if (isOver) this.lingering = this.lingering.filter((one) => one.pool !== pool.key);
    }
    this.#denyStranded();
  }

  #denyWaitOver(entry: Waiting): ModelDenial {
    const limits = this.outside.includes(entry) ? this.limitsOf(this.partsOf(entry)) : [];
    const limit = limits.find(({ seats, left }) => seats > left) ?? limits.find(({ key }) => this.isLimitAwaited(key));
    if (limit !== undefined) return denial('WAIT_OVER', entry, { rule: `policy line ${limit.rule.line}` });
    const queued = this.queueFor(entry.feature).filter((one) => one !== entry).length;
    return this.placed(denial('WAIT_OVER', entry, { ...this.seats(entry), queued }));
  }

  #denyInVain(entry: Waiting): ModelDenial | undefined {
    const parts = this.partsOf(entry);
    return this.denyHopeless(parts) ?? (this.outside.includes(entry) ? this.denyTooLow(parts) : undefined);
  }

  /**
   * Denies the queued checkouts that can no longer be served, queue by queue and each queue from its head. The order
   * matters, because a denial reports the length of the queue at that moment.
   */
  #denyStranded(): void {
    const queueName = ({ feature }: Waiting) => this.featuresOfQueue(feature).toSorted()[0]!;
    for (const name of new Set(this.entries().map(queueName).sort()))
      for (const entry of this.entriesFor(name)) {
        if (!this.entries().includes(entry) || !this.#isStranded(entry)) continue;
        const parts = this.partsOf(entry);
        const unservable = parts.map((part) => this.#unservable(part)).find((why) => why !== undefined);
        this.leave(entry, { type: 'denied', denial: unservable ?? this.#denyInVain(entry)! });
      }
  }

  #isStranded(entry: Waiting): boolean {
    const pools = this.partsOf(entry).flatMap(({ feature }) => this.sources(feature));
    if (pools.some((pool) => this.isSpared(pool))) return false;
    return this.#unservable(entry) !== undefined || this.#denyInVain(entry) !== undefined;
  }

  /** The denial of a queued checkout that the license or the policy no longer allows. */
  #unservable(entry: Waiting): ModelDenial | undefined {
    const barred = this.barred(entry);
    if (this.isServable(entry) && barred === null) return undefined;
    return this.placed(this.unfit(entry) ?? barred ?? this.narrowed(entry) ?? this.unnamed(this.usable(entry), entry)!);
  }
}

/** The features of a command's license files, except those of superseded files. */
function featuresOf({ license, others = [] }: InitializeCommand | InstallCommand): readonly ModelFeature[] {
  const licenses = [license, ...others].map((text) => JSON.parse(text) as ModelLicense);
  const superseded = licenses.flatMap(({ supersedes = [] }) => supersedes);
  return licenses.filter(({ id }) => !superseded.includes(id)).flatMap(({ features }) => features);
}

function serversOf({ license }: InitializeCommand | InstallCommand): readonly string[] {
  return (JSON.parse(license) as ModelLicense).servers.map(({ key }) => key);
}

function endingOf({ as, reason: note }: RevokeCommand): NonNullable<Held['ending']> {
  const reason = as ?? 'revoked';
  return note === '' ? { reason } : { reason, note };
}
