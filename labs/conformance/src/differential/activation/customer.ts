import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dayMs } from '@lic/runtime/internal/durations';
import type { Order } from '@lic/vendor';
import * as z from 'zod';
import type { ActivationFacts, SeatFacts } from '../../driver-protocol.ts';
import { expectEqual, expectThat } from '../../runner/expectations.ts';
import type { Product } from '../../runner/product.ts';
import type { Case, Desk } from '../desk.ts';
import { login } from '../machine/login.ts';
import { proxyUrl } from './network.ts';
import { VendorSite } from './vendor-site.ts';

type Options = Parameters<Desk['open']>[0];

const attemptSchema = z.object({
  atMs: z.number(),
  pauseMs: z.number().optional(),
  issuedAtMs: z.number().optional(),
  code: z.string().optional(),
});

/** The fields of a file `.attempt` that decide a later call. */
export type AttemptFile = z.infer<typeof attemptSchema>;

/** The diagnostic log of the processes that have one. */
export const logPath = '/home/ann/lic.log';

/** The number of each process. */
export const as = { ann: 0, annAgain: 1, bob: 2, sudo: 3, behindProxy: 4, withUnusableProxy: 5 } as const;
/** Further processes of the same user. */
export const crowd: readonly number[] = Array.from({ length: 12 }, (_, at) => 6 + at);
const logins = [
  login('ann'),
  login('ann'),
  login('bob'),
  login('root', { HOME: '/home/ann' }),
  login('ann', { HTTPS_PROXY: proxyUrl('variable'), LIC_LOG: logPath }),
  login('ann', { https_proxy: proxyUrl('variable').replace('http', 'https') }),
  ...crowd.map(() => login('ann')),
];

/** How long a call waits for a refresh unless it is denied. */
export const waitMs = 5_000;
/** How long a call waits for a refresh after a denial that a purchase could end, or for a hosted record that is due. */
export const shortWaitMs = 1_000;
/** A call that takes this long has waited for the request's own limit of 30 s. */
export const tooLongMs = 25_000;

/** The values of `controlWaitMs`. The first ends before the first pause, so that a failed request is not repeated. */
export const withoutRepeats = { controlWaitMs: 100 };
export const patient = { controlWaitMs: 20_000 };

/** A user who has bought a key, with the machine and the vendor's service. */
export class Customer {
  readonly desk: Desk;
  readonly site: VendorSite;
  readonly key: string;
  readonly vendor: string;
  readonly #clock: { aheadMs: number };

  constructor(parts: Pick<Customer, 'desk' | 'site' | 'key' | 'vendor'>, clock: { aheadMs: number }) {
    this.desk = parts.desk;
    this.site = parts.site;
    this.key = parts.key;
    this.vendor = parts.vendor;
    this.#clock = clock;
  }

  /** How far the story's clock is ahead of the real one. */
  get aheadMs(): number {
    return this.#clock.aheadMs;
  }

  nowMs(): number {
    return Date.now() + this.#clock.aheadMs;
  }

  /** Lets days pass at the user's and at the vendor's. */
  pass(days: number, isSleep = false): void {
    const ms = Math.round(days * dayMs);
    this.#clock.aheadMs += ms;
    this.desk.machine.moveClock(ms, isSleep);
  }

  /** Lets days pass while the machine's processes are stopped. */
  async sleep(days: number): Promise<void> {
    const { drivers } = this.desk.processes;
    for (const driver of drivers) await driver.pause();
    this.pass(days, true);
    for (const driver of drivers) driver.resume();
  }

  /** Continues on the machine with this number, which shares the homes. */
  moveTo(machine: number): void {
    this.desk.machine.write('/etc/machine-id', `${machine}d41402abc4b2a76b9719d911017c592\n`);
  }

  open(options: Options = {}, process: number = as.ann): Promise<Product> {
    return this.desk.open(
      { localLicenses: undefined, activation: this.site.url, ...withoutRepeats, ...options },
      process,
    );
  }

  /** Runs a program that closes its client after `use`. */
  async run<Result>(use: (product: Product) => Promise<Result>, options?: Options, process?: number): Promise<Result> {
    const product = await this.open(options, process);
    return use(product).finally(() => product.close());
  }

  activate(options?: Options, process?: number): Promise<ActivationFacts> {
    return this.run((product) => product.activate(this.key), options, process);
  }

  checkout(options?: Options, process?: number): Promise<SeatFacts> {
    return this.run(async (product) => (await product.checkout('cad')).facts, options, process);
  }

  directory(user = 'ann'): string {
    return `/home/${user}/.config/${this.vendor}/licenses`;
  }

  /** Lists the paths of the activations' files with this suffix. */
  files(suffix = '', directory = this.directory()): readonly string[] {
    const names = existsSync(directory) ? readdirSync(directory) : [];
    return names
      .filter((name) => name.startsWith('activated-') && name.endsWith(suffix))
      .map((name) => `${directory}/${name}`);
  }

  /** Reads the user's first record. */
  record(): Readonly<Record<string, string>> {
    return JSON.parse(readFileSync(this.files('.json')[0]!, 'utf8')) as Record<string, string>;
  }

  /** Reads the user's last attempt for a license, by default for the only one. */
  attempt(licenseId = ''): AttemptFile | undefined {
    const path = this.files('.attempt').find((one) => one.includes(`/activated-${licenseId}`));
    return path === undefined ? undefined : attemptSchema.parse(JSON.parse(readFileSync(path, 'utf8')));
  }

  /** Throws if the log or an attempt contains one of these texts. */
  expectUnwritten(secrets: readonly string[]): void {
    for (const path of [logPath, ...this.files('.attempt')].filter((one) => existsSync(one))) {
      const text = readFileSync(path, 'utf8');
      for (const secret of secrets) expectThat(!text.includes(secret), `${path} contains ${secret}.`);
    }
  }

  /** Throws unless the vendor has got so many requests for a refresh since the last call. */
  expectRefreshes(count: number, when: string): void {
    const refreshes = this.site.requests.splice(0).filter(({ path }) => path === '/v1/refresh');
    expectEqual(`the number of refreshes ${when}`, refreshes.length, count);
  }
}

/** Throws unless the message of an error contains a text. */
export function expectMessage({ message }: Error, text: string): void {
  expectThat(message.includes(text), `Expected the message to contain "${text}". ${message}`);
}

/** Throws if a call lasts until its request gives up. */
export async function expectBounded(what: string, call: Promise<unknown>): Promise<void> {
  const beganMs = performance.now();
  await call;
  expectThat(performance.now() - beganMs < tooLongMs, `${what} has waited until the request gave up.`);
}

type Story = (customer: Customer) => Promise<void>;

/** Plays a story. It begins with a sale on machine 1 at 06:00 UTC, far from the midnight at which files end. */
export async function playStory(
  { desk, vendor, sale, hostedAt }: { desk: Desk; vendor: string; sale?: Partial<Order>; hostedAt?: string },
  story: Story,
): Promise<void> {
  const clock = { aheadMs: 1.25 * dayMs - (Date.now() % dayMs) };
  desk.machine.moveClock(clock.aheadMs);
  await using site = await VendorSite.open(vendor, () => Date.now() + clock.aheadMs, hostedAt);
  const customer = new Customer({ desk, site, vendor, key: await site.sell(sale) }, clock);
  customer.moveTo(1);
  await story(customer);
}

/** Turns stories into cases, whose names begin with `group`. */
export function activationCases(stories: Readonly<Record<string, Story>>, group = 'activation') {
  const caseOf = (name: string, vendor: string): Case => ({
    vendor,
    logins,
    input: name,
    play: (desk) => playStory({ desk, vendor }, stories[name]!),
  });
  return Object.fromEntries(
    Object.keys(stories).map((name) => [`${group}: ${name}`, (vendor: string) => caseOf(name, vendor)]),
  );
}
