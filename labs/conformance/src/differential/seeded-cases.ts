import { type SeededRandom, seededRandom } from '@lic/testkit';
import type { Case } from './desk.ts';
import { randomHistory } from './histories/history.ts';
import { historyCase } from './histories/history-case.ts';
import { hostCase, userCase } from './identities.ts';
import { anyRandomLogin, randomLogin } from './machine/login.ts';
import { mailCase, randomMail } from './mailed-licenses.ts';
import { randomSetting, randomSite } from './settings/site.ts';
import { siteCase, withVariables } from './settings/site-case.ts';

/** So many consecutive seeds have the same logins, and so share their processes. */
const batchSize = 50;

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
  return rotation[number % rotation.length]!(seededRandom(number), vendors);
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

/** The first seed of a search that has not run before. */
export const freshSeed = (): number => Math.floor(Math.random() * 1e7) * batchSize;
