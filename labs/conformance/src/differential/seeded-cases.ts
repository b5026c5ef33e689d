import { seededRandom } from '@lic/runtime/internal/virtual';
import type { SeededRandom } from '@lic/testkit';
import { activationCase } from './activation/generated/activation-case.ts';
import { processesOf, randomActivation } from './activation/generated/history.ts';
import type { Case } from './desk.ts';
import { randomHistory } from './histories/history.ts';
import { historyCase } from './histories/history-case.ts';
import { hostedLogins, randomHosted } from './hosted/history.ts';
import { hostedCase } from './hosted/hosted-case.ts';
import { hostCase, userCase } from './identities.ts';
import { anyRandomLogin, randomLogin } from './machine/login.ts';
import { mailCase, randomMail } from './mailed-licenses.ts';
import { randomSetting, randomSite } from './settings/site.ts';
import { siteCase, withVariables } from './settings/site-case.ts';

/** So many consecutive seeds have the same logins, and so share their processes. */
const batchSize = 50;

/** The seeds from this one on are histories of activation, so that each lower seed keeps its case. */
export const firstActivationSeed = 1_000_000_000;

/** The seeds from this one on are histories of hosted keys. */
export const firstHostedSeed = 2_000_000_000;

type Batch = (random: SeededRandom, vendors: readonly string[]) => readonly Case[];

const histories: Batch = (random, vendors) => {
  const first = anyRandomLogin(random);
  const logins = [first, random.chance(0.3) ? first : anyRandomLogin(random)];
  return vendors.map((vendor, at) =>
    at === 0 ? userCase(vendor, first) : historyCase(vendor, randomHistory(random, logins)),
  );
};

const sites: Batch = (random, vendors) => {
  const generalVariable = random.chance(0.5) ? randomSetting(random, 'generalVariable') : undefined;
  const all = vendors.map((vendor) => [vendor, randomSite(random, generalVariable)] as const);
  const login = withVariables(randomLogin(random), all);
  return all.map(([vendor, site]) => siteCase(vendor, site, login));
};

const files: Batch = (random, vendors) => {
  const login = randomLogin(random);
  return vendors.map((vendor, at) =>
    at % 4 === 0 ? hostCase(vendor, random, login) : mailCase(vendor, randomMail(random), login),
  );
};

const rotation = [histories, sites, files, histories, sites];
const batches = new Map<number, readonly Case[]>();

/** Generates the cases of the batch with this number. */
export function generateBatch(number: number): readonly Case[] {
  const vendors = Array.from({ length: batchSize }, (_, at) => `acme${number * batchSize + at}`);
  const random = seededRandom(number);
  if (number * batchSize < firstActivationSeed) return rotation[number % rotation.length]!(random, vendors);
  if (number * batchSize < firstHostedSeed)
    return vendors.map((vendor) => activationCase(vendor, randomActivation(random, processesOf(number))));
  const { job, logins } = hostedLogins(number, vendors);
  return vendors.map((vendor) => hostedCase(vendor, randomHosted(random, job), logins));
}

/** The case of a seed. */
export function seededCase(seed: number): Case {
  const number = Math.floor(seed / batchSize);
  const batch = batches.get(number) ?? generateBatch(number);
  batches.set(number, batch);
  return batch[seed % batchSize]!;
}

/** Consecutive seeds. */
export const seedsFrom = (first: number, count: number): number[] =>
  Array.from({ length: count }, (_, at) => first + at);

/** The first seed of a search that has not run before, in the range that begins at `first`. */
export const freshSeed = (first = 0): number => first + Math.floor(Math.random() * 1e7) * batchSize;

/** Fresh seeds of all kinds. A fifth has hosted keys, and a tenth has desktops' keys. */
export function freshMix(count: number): readonly number[] {
  const hosted = Math.floor(count / 5);
  const activations = Math.floor(count / 10);
  return [
    ...seedsFrom(freshSeed(firstHostedSeed), hosted),
    ...seedsFrom(freshSeed(firstActivationSeed), activations),
    ...seedsFrom(freshSeed(), count - hosted - activations),
  ];
}
