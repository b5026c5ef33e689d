import { keyIdOf, type LicenseSigner } from '@lic/core';
import { errorMessage, isLicError, type LicError, type Logger, type Timer } from '@lic/interfaces';
import { plural } from '@lic/runtime/internal/text';
import type { Office } from '../office/office.ts';
import { folders } from '../store/documents.ts';
import { hasProblem, isMerging, skipDamaged } from '../store/faults.ts';
import { describeClockDifference } from './clock-difference.ts';
import { Probe, type ProbeTimes } from './probe.ts';
import type { Problem, Problems } from './problems.ts';
import { ShopToken } from './shop-token.ts';
import type { Startup } from './startup.ts';

/** The probe of what each refresh reads. Concurrent checks share one reading. */
const reading: ProbeTimes = { waitMs: 2_000, timeoutMs: 2_000, restMs: 0 };
/** The probes that sign, write or search. Anybody can ask for a check, so they rest. */
const costly: ProbeTimes = { waitMs: 1_000, timeoutMs: 20_000, restMs: 10_000 };

/** How often a service checks its database if nobody asks for its health. */
const watchEveryMs = 30_000;

/** What a probe signs. It is not JSON, so its signature is that of no license. */
const probeMessage = new TextEncoder().encode('lic: a check that this signer works');

const readingKinds: readonly Problem['kind'][] = ['merging', 'catalog', 'secret', 'behind', 'store'];
/** While the store has one of these problems, further probes would fail or hang too. */
const unreadableKinds: readonly Problem['kind'][] = ['merging', 'behind', 'store'];

type DamageSearch = (onDamaged: (error: LicError) => void) => Promise<unknown>;

interface Service {
  readonly office: Office;
  readonly signers: readonly LicenseSigner[];
  readonly problems: Problems;
}

interface HealthOptions {
  readonly startup: Startup;
  /** Gets the store's warnings. */
  readonly logger: Logger;
  /** A search for damage outside the journals. */
  readonly findDamage?: DamageSearch | undefined;
}

/** Whether a service with these problems can refresh. It needs its store, and one of its signers. */
export function canRefresh(problems: readonly Problem[], signers: readonly LicenseSigner[]): boolean {
  const failed = problems.filter(({ kind }) => kind === 'signer').map(({ subject }) => subject);
  const canSign = signers.some(({ publicKey }) => !failed.includes(keyIdOf(publicKey)));
  return canSign && !problems.some(({ kind }) => readingKinds.includes(kind));
}

/** Finds a service's problems by trying what its requests do, on any store. */
export class Health {
  readonly #service: Service;
  readonly #startup: Startup;
  readonly #logger: Logger;
  readonly #findOtherDamage: DamageSearch | undefined;
  readonly #probes = new Map<string, Probe>();
  #warnings: readonly string[] = [];
  #watch: Timer | undefined;

  constructor(service: Service, { startup, logger, findDamage }: HealthOptions) {
    this.#findOtherDamage = findDamage;
    this.#logger = logger;
    this.#service = service;
    this.#startup = startup;
  }

  /** Brings the problems up to date. It takes at most 3 s, even if the store or a signer hangs. */
  async check(): Promise<void> {
    const signatures = this.#service.signers.map((signer) =>
      this.#try('signer', keyIdOf(signer.publicKey), async () => signer.sign(probeMessage)),
    );
    await this.checkReading(() => this.#checkWriting());
    await Promise.all(signatures);
  }

  /** As {@link check}, without a signature or a write. `further` runs too if the store can be read. */
  async checkReading(further?: () => Promise<void>): Promise<void> {
    const { problems } = this.#service;
    // Several primaries may be the reason why the store can't be read.
    const rivals = this.#checkRivals();
    await this.#probe('reading', reading).run(
      () => this.#read(),
      (error) => {
        for (const kind of readingKinds) this.#conclude(kind, '', kind === kindOf(error) ? error : undefined);
      },
    );
    if (problems.list().some(({ kind }) => unreadableKinds.includes(kind))) return rivals;
    await Promise.all([
      rivals,
      this.#observe('damage', () => this.#findDamage()),
      this.#observe('reversions', () => this.#findReversions()),
      this.#checkSetup(),
      further?.(),
    ]);
  }

  /** Checks a database's primaries, clock, settings and data until {@link close}, also while no request arrives. */
  watchDatabase(): void {
    const { store } = this.#service.office;
    const check = (): void => {
      void this.#checkRivals();
      void this.#checkSetup();
      // Any read tests for lost changes, which an idle process would otherwise keep to itself until its restart.
      void this.#observe('losses', async () => void (await store.restoreWatch.read()));
      this.watchDatabase();
    };
    this.#watch = store.runtime.setTimer(watchEveryMs, check, { keepAlive: false });
  }

  close(): void {
    this.#watch?.cancel();
  }

  #checkRivals(): Promise<void> {
    const { store } = this.#service.office;
    return this.#observe('rivals', async () => this.#conclude('primaries', '', await store.rivals()));
  }

  async #checkSetup(): Promise<void> {
    const { store } = this.#service.office;
    await Promise.all([
      this.#observe('clock', async () => this.#conclude('clock', '', await describeClockDifference(store))),
      this.#observe('warnings', () => this.#logWarnings()),
    ]);
  }

  #checkWriting(): Promise<void> {
    return this.#probe('writing', costly).run(
      () => this.#write(),
      (error) => {
        this.#conclude('unwritable', '', error);
        this.#conclude('standby', '', hasProblem(error, 'standby') ? error : undefined);
      },
    );
  }

  /** Logs each warning when it begins, since a vendor may add a standby long after the service has started. */
  async #logWarnings(): Promise<void> {
    const warnings = await this.#service.office.store.warnings();
    for (const warning of warnings) if (!this.#warnings.includes(warning)) this.#logger.warn(warning);
    this.#warnings = warnings;
  }

  async #read(): Promise<void> {
    const { office } = this.#service;
    await office.store.journal({ customers: [] });
    await office.catalog();
    await this.#startup.secret();
    const state = await office.store.restoreWatch.read();
    if (state === undefined || state.restore?.isApproved === false || this.#startup.isRestoreUnrecorded)
      this.#conclude('restored', '', `The restore was detected at ${state?.restore?.at ?? office.store.now()}.`);
    else this.#conclude('restored', '', undefined);
    this.#conclude('shopToken', '', await new ShopToken(office.store).problem());
  }

  async #write(): Promise<void> {
    const { store } = this.#service.office;
    await this.#startup.complete();
    await new ShopToken(store).record();
    await store.write(`${folders.health}/probe`, store.now());
  }

  async #findDamage(): Promise<void> {
    const { office, problems } = this.#service;
    const found = new Map<string, LicError>();
    const note = (error: LicError): void => {
      const { customer } = error.details;
      found.set(typeof customer === 'string' ? customer : '', error);
    };
    (await office.store.damage()).forEach(note);
    await this.#findOtherDamage?.(note);
    // Requests report the damage that the store does not know of.
    for (const { subject } of problems.list('damaged').filter((one) => !found.has(one.subject)))
      await office.store.journal({ customers: [subject] }).then(
        () => problems.clear('damaged', subject),
        (error: unknown) => skipDamaged(error, () => {}),
      );
    for (const [customer, error] of found) this.#conclude('damaged', customer, error);
    for (const { subject } of problems.list('forked'))
      problems.noteForks(await office.store.journal({ customers: [subject] }));
  }

  async #findReversions(): Promise<void> {
    const { office, problems } = this.#service;
    const { files, repairs } = await office.store.reversions();
    const [first] = files;
    const loss = `A git command or an edit has removed acknowledged changes from the office's files, such as ${first}. They still hold, and the next change writes them back.`;
    this.#conclude('reverted', '', first === undefined ? undefined : loss);
    for (const { subject } of problems.list('repaired'))
      if (!repairs.some(({ at }) => at === subject)) problems.clear('repaired', subject);
    for (const { at, fileCount } of repairs) {
      const message = `The office wrote acknowledged changes back to ${plural(fileCount, 'file')}. Commit them.`;
      problems.report('repaired', at, message);
    }
    await this.#findOverridden();
  }

  async #findOverridden(): Promise<void> {
    const { office, problems } = this.#service;
    const customers = await office.store.list(folders.overriddenOrders);
    for (const { subject } of problems.list('overridden'))
      if (!customers.includes(subject)) problems.clear('overridden', subject);
    for (const customer of customers) {
      const message = `The erasure of ${customer} has overridden an order that may be paid. To see it: lic office erase ${customer}`;
      problems.report('overridden', customer, message);
    }
  }

  #try(kind: Problem['kind'], subject: string, test: () => Promise<unknown>): Promise<void> {
    return this.#probe(`${kind} ${subject}`, costly).run(test, (error) => this.#conclude(kind, subject, error));
  }

  /** Runs a probe that reports what it finds by itself. If it fails, what is known stays as it is. */
  #observe(name: string, observe: () => Promise<void>): Promise<void> {
    return this.#probe(name, costly).run(observe, () => {});
  }

  #probe(name: string, times: ProbeTimes): Probe {
    const probe = this.#probes.get(name) ?? new Probe(this.#service.office.store.runtime, times);
    this.#probes.set(name, probe);
    return probe;
  }

  #conclude(kind: Problem['kind'], subject: string, error: unknown): void {
    if (error === undefined) this.#service.problems.clear(kind, subject);
    else this.#service.problems.report(kind, subject, errorMessage(error));
  }
}

function kindOf(error: unknown): Problem['kind'] {
  if (isMerging(error)) return 'merging';
  if (hasProblem(error, 'behind')) return 'behind';
  if (isLicError(error, 'CATALOG_INVALID')) return 'catalog';
  return isLicError(error, 'OFFICE_SECRET_MISSING') ? 'secret' : 'store';
}
