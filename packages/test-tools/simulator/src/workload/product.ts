import { type Client, createClient, type FeatureRequest, type Grant, type Identity, isDenialError } from '@lic/client';
import { errorCode, errorMessage, isLicError } from '@lic/interfaces';
import { sleep } from '@lic/runtime/internal/async';
import type { MemoryNetwork, SeededRandom, SeenAs, VirtualRuntime, VirtualWorld } from '@lic/testkit';
import type { CoverageChecks } from '../checks/coverage-checks.ts';
import type { HolderChecks } from '../checks/holder-checks.ts';
import type { Fail } from '../checks/violation.ts';
import { countedSeats, type Feature, vendorKeys } from '../cluster/cluster-license.ts';
import { type Plan, pickMs } from '../simulation/plan.ts';
import type { CallObserver, ClientCall, ClientOutcome } from './client-calls.ts';
import { generateHolder, generateUse, identityOf } from './identities.ts';
import type { Machine } from './machine.ts';

export interface ProductParts {
  /** Its host. Each process claims another one, by which the checks tell processes apart. */
  readonly name: string;
  /** All processes of a machine have the same user. */
  readonly machine: Machine;
  /** Its number in the schedule. If it dies, its successor has the same. */
  readonly slot: number;
  readonly world: VirtualWorld;
  readonly network: MemoryNetwork;
  readonly plan: Plan;
  readonly random: SeededRandom;
  readonly servers: readonly string[];
  /** The features that products may ask for. */
  readonly features: () => readonly Feature[];
  readonly note: (who: string, what: string) => void;
  readonly fail: Fail;
  readonly onGranted: (client: string, grant: Grant) => void;
  readonly calls: CallObserver;
  readonly rightful: CoverageChecks;
  readonly holders: HolderChecks;
  /** The number of the run's next call. */
  readonly nextCall: () => number;
}

/** Errors with which a checkout may fail. Any other is a bug. */
const expectedCodes = new Set([
  'NO_SEATS',
  'WAIT_OVER',
  'NO_QUORUM',
  'NO_SERVER',
  'CLOSED',
  'BUSY',
  'ABORTED',
  'NOT_OPEN_YET',
  // A reload takes features and seats away.
  'UNKNOWN_FEATURE',
  'COUNT_TOO_HIGH',
  'VERSION_NOT_LICENSED',
  // Maintenance may not cover the release, and a feature may not be active.
  'RELEASE_NOT_COVERED',
  'NOT_STARTED',
  'EXPIRED',
  // Denials of a policy.
  'RESERVED',
  'MAX_REACHED',
  'EXCLUDED',
  'NOT_INCLUDED',
]);

type WantedSeats = FeatureRequest & { readonly count: number };

/** The share of checkouts for two features, and the share of the others that accept fewer seats. */
const severalShare = 0.15;
const partialShare = 0.2;
/** The share of checkouts that name a minimum version. */
const versionShare = 0.3;
/** The share of grants whose product reports activity. */
const reportingShare = 0.4;

/** Some machines have a wrong date. With the faults of clocks, none is more than two days ahead of license time. */
const wallOffsetsMs = [0, 0, 40 * 3_600_000, -400 * 86_400_000];

/** A program with a real client that takes seats, works for a while and gives them back. */
export class Product {
  readonly name: string;
  readonly runtime: VirtualRuntime;
  readonly client: Client;
  /** Checkouts that are not answered yet: since when, and how long they may wait in a queue. */
  readonly pending = new Map<number, { readonly sinceMs: number; readonly waitMs: number }>();
  readonly #parts: ProductParts;
  /**
   * Generates the use of seats. It is a generator of its own, so a change here does not change the rest of a seed's
   * run.
   */
  readonly #use: SeededRandom;
  readonly #identity: Identity;
  #isWorking = true;
  #closed: Promise<void> | undefined;

  constructor(parts: ProductParts) {
    const { name, machine, world, network, servers, random } = parts;
    this.#parts = parts;
    this.#use = random.fork('use');
    this.name = name;
    const wallOffsetMs = random.fork('date').pick(wallOffsetsMs);
    this.runtime = world.runtime(name, { drift: (random.float() - 0.5) * 0.008, wallOffsetMs });
    this.#identity = { ...identityOf(name, parts.plan.says), user: `user of ${machine.name}` };
    this.client = createClient({
      servers,
      transports: [parts.rightful.watch(name, network.transport(name))],
      vendorKey: vendorKeys,
      identity: this.#identity,
      runtime: { ...this.runtime, processes: machine.add(this.runtime) },
    });
  }

  get slot(): number {
    return this.#parts.slot;
  }

  get machine(): Machine {
    return this.#parts.machine;
  }

  start(): void {
    for (let at = 0; at < this.#parts.plan.grantsPerClient; at++) void this.#work();
  }

  /** Takes no more seats, gives back those that it has, and closes its client. */
  async stop(): Promise<void> {
    this.#isWorking = false;
    this.#closed ??= this.client.close();
    await this.#closed;
  }

  /** Kills its process. */
  kill(seenAs: SeenAs): void {
    this.#isWorking = false;
    this.#parts.network.killHost(this.name, { seenAs });
    this.runtime.kill();
  }

  async #work(): Promise<void> {
    const { random, plan } = this.#parts;
    while (this.#isWorking) {
      await sleep(this.runtime, pickMs(random, plan.think));
      if (this.#isWorking) await this.#operation();
    }
  }

  /** One operation under one or more seats, of one feature or of several simultaneously. */
  async #operation(): Promise<void> {
    const { note, fail, onGranted, rightful, holders, plan } = this.#parts;
    const { wanted, wait } = this.#wanted();
    const holder = generateHolder(this.#use, plan.says);
    const what = `${wanted.map(wantedText).join(' and ')}${wait > 0 ? `, waiting ${wait} ms` : ''}`;
    const patience = this.#patience();
    const together = wanted.length > 1 ? this.#parts.nextCall() : undefined;
    const answers = wanted.map(({ feature, count, countMin = count }) =>
      this.#call({ kind: 'checkout', feature, count, countMin, waitMs: wait, grant: undefined, together }),
    );
    const signal = patience === undefined ? {} : { signal: patience.signal };
    const refused = rightful.asked(this.name);
    let grants: readonly Grant[];
    try {
      const [first] = wanted;
      grants =
        wanted.length > 1
          ? await this.client.checkoutAll(wanted, { ...holder, ...signal })
          : [await this.client.checkout(first!.feature, { ...first, ...holder, wait, ...signal })];
      for (const [at, { id, version, count }] of grants.entries())
        answers[at]!({ kind: 'granted', grant: id, version, count });
    } catch (error) {
      const code = isAbort(error) ? 'ABORTED' : errorCode(error);
      // The denial names one feature. The others were not tried.
      for (const [at, answered] of answers.entries())
        answered(
          isDenialError(error)
            ? { kind: 'denied', code: error.denial.feature === wanted[at]!.feature ? code : 'NOT_ALL' }
            : { kind: 'unknown', code },
        );
      note(this.name, `${what}: ${code}`);
      if (code === 'NOT_COVERED') refused(errorMessage(error));
      else this.#unexpected(error, what);
      if (isDenialError(error) && error.code === 'NO_SEATS' && error.denial.inUse === 0 && error.denial.queued === 0)
        fail('bug', `${this.name} was denied ${what} although all seats are free`);
      return;
    } finally {
      patience?.end();
    }
    note(this.name, `granted ${what}: ${grants.map(({ id, count }) => `${id} × ${count}`).join(', ')}`);
    for (const grant of grants) {
      onGranted(this.name, grant);
      holders.granted(grant.id, this.#identity, holder);
    }
    await Promise.all(grants.map((grant) => this.#hold(grant)));
  }

  #wanted(): { readonly wanted: readonly WantedSeats[]; readonly wait: number } {
    const { random, plan, features } = this.#parts;
    const feature = random.pick(features());
    const count = random.between(1, Math.min(2, countedSeats(feature)));
    const wait = random.chance(0.6) ? Math.floor(random.float() * plan.waitMsMax) : 0;
    const others = features().filter(({ name }) => name !== feature.name);
    if (others.length > 0 && random.chance(severalShare))
      return { wanted: [this.#wantedOf(feature, count), this.#wantedOf(random.pick(others), 1)], wait: 0 };
    if (!random.chance(partialShare)) return { wanted: [this.#wantedOf(feature, count)], wait };
    // The count may exceed the license, but the minimum does not.
    return { wanted: [{ ...this.#wantedOf(feature, count + 2), countMin: count }], wait };
  }

  /** Generates the request for one feature, sometimes with a minimum version. */
  #wantedOf({ name: feature, version }: Feature, count: number): WantedSeats {
    const use = this.#use;
    return {
      feature,
      count,
      ...generateUse(use, this.#parts.plan.says),
      ...(use.chance(versionShare) ? { version } : {}),
    };
  }

  /** Notes a call. Returns the function to call with its outcome. */
  #call(call: Omit<ClientCall, 'id' | 'client'>): (outcome: ClientOutcome) => void {
    const { calls, nextCall, world } = this.#parts;
    const made: ClientCall = { ...call, id: nextCall(), client: this.name };
    calls.onCall(made);
    if (call.kind === 'checkout') this.pending.set(made.id, { sinceMs: world.nowMs, waitMs: call.waitMs });
    return (outcome) => {
      this.pending.delete(made.id);
      calls.onReturn(made, outcome);
    };
  }

  async #hold(grant: Grant): Promise<void> {
    const { random, plan, note, calls } = this.#parts;
    for (const event of ['reconnecting', 'resumed', 'lost'] as const)
      grant.on(event, () => note(this.name, `${grant.id} ${event}`));
    const ended = new Promise<void>((resolve) => {
      grant.on('ended', ({ code }) => {
        note(this.name, `${grant.id} ended: ${code}`);
        calls.onEnded(this.name, grant.id, code);
        resolve();
      });
    });
    // Some products report user activity: at the beginning, and perhaps once more.
    const isReporting = random.chance(reportingShare);
    if (isReporting) grant.active();
    const holdMs = pickMs(random, plan.hold) / 2;
    await Promise.race([sleep(this.runtime, holdMs), ended]);
    if (isReporting && random.chance(0.5)) grant.active();
    await Promise.race([sleep(this.runtime, holdMs), ended]);
    // An ended grant is checked in without a request.
    if (grant.ended !== undefined) return grant.checkin();
    const { id, feature, count } = grant;
    const answered = this.#call({ kind: 'checkin', feature, count, countMin: count, waitMs: 0, grant: id });
    const givenBack = grant.checkin().then(
      // A client that closes waits for 2 s at most, so the outcome may be unknown.
      () => {
        // If closing the client ends the grant, it does not wait at all, and the servers may not know of it yet.
        const isCommitted = this.#closed === undefined && grant.ended?.code !== 'disconnected';
        answered(isCommitted ? { kind: 'done' } : { kind: 'unknown', code: 'CLOSED' });
      },
      (error: unknown) => {
        answered({ kind: 'unknown', code: errorCode(error) });
        // A late copy of its own resume may have raised the epoch. The client then holds nothing, and can't know the
        // outcome.
        if (!isSuperseded(error)) this.#unexpected(error, `the checkin of ${id}`);
      },
    );
    // Some users give up before the checkin is answered.
    await (random.chance(0.3) ? grant[Symbol.asyncDispose]() : givenBack);
    note(this.name, `${grant.id} given back`);
  }

  #unexpected(error: unknown, what: string): void {
    const code = isAbort(error) ? 'ABORTED' : errorCode(error);
    if (code === 'UPGRADE_REQUIRED' && this.#parts.holders.wasUpgradePending) return;
    if (!expectedCodes.has(code))
      this.#parts.fail('bug', `${this.name} got ${code} for ${what}: ${errorMessage(error)}`);
  }

  /** Some checkouts are given up by the user before they are answered. */
  #patience(): { readonly signal: AbortSignal; readonly end: () => void } | undefined {
    const { random } = this.#parts;
    if (!random.chance(0.15)) return undefined;
    const controller = new AbortController();
    const timer = this.runtime.setTimer(random.float() * 1_500, () => controller.abort());
    return { signal: controller.signal, end: () => timer.cancel() };
  }
}

function wantedText({ feature, count, countMin }: WantedSeats): string {
  return `${feature} × ${countMin === undefined ? '' : `${countMin} to `}${count}`;
}

function isSuperseded(error: unknown): boolean {
  return isLicError(error, 'REFUSED') && error.details.code === 'SUPERSEDED';
}

function isAbort(error: unknown): boolean {
  return error instanceof Error && error.name === 'AbortError';
}
