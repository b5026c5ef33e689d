import { parseArgs } from 'node:util';
import { LicError } from '@lic/interfaces';
import { previousRelease } from '@lic/support/releases';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { javascriptClient } from '../clients/javascript.ts';
import { registeredClients } from '../clients/registration.ts';
import { releasedClients } from '../clients/released.ts';
import { fixedCases } from './fixed-cases.ts';
import { type CaseId, caseNames } from './job.ts';
import { missingForSearch, search } from './search.ts';
import { firstActivationSeed, firstHostedSeed, freshMix, freshSeed, seedsFrom } from './seeded-cases.ts';

const casesDefault = 200;
const casesMax = 100_000;
const seedMax = 2 ** 32;

/** The help of {@link differential}. */
export const differentialUsage = `Usage: npm run conformance -- differential [CLIENT…] [OPTIONS]

  CLIENT       javascript, c, java or python (default: all four); c@${previousRelease.version} is the released client, and c+java share a machine
  --seed N     the first seed (default: fresh seeds of all kinds)
  --cases N    how many seeds (default: ${casesDefault}, or 1 with --seed)
  --activation take only fresh histories of activation, whose seeds begin at ${firstActivationSeed}
  --hosted     take only fresh histories of hosted keys, whose seeds begin at ${firstHostedSeed}
  --fixed      play the quick fixed cases instead
  --only TEXT  play the fixed cases whose name contains TEXT instead
  --verbose    show every line of the drivers and fake servers`;

const options = {
  seed: { type: 'string' },
  cases: { type: 'string' },
  activation: { type: 'boolean' },
  hosted: { type: 'boolean' },
  fixed: { type: 'boolean' },
  only: { type: 'string' },
  verbose: { type: 'boolean', default: false },
} as const;

/** Runs the differential test. Resolves to the exit code, and throws `INVALID_ARGUMENT` for wrong usage. */
export async function differential(args: readonly string[], print: (text: string) => void): Promise<number> {
  const { values, positionals } = parseArgs({ args: [...args], options, allowPositionals: true });
  const ids = chooseCases(values);
  await using directory = await TemporaryDirectory.make();
  const current = [javascriptClient(directory.path, []), ...registeredClients()];
  const known = [...current, ...releasedClients(current)];
  const choose = (name: string) =>
    known.find(({ id }) => id === name) ?? refuse(`"${name}" is not one of ${known.map(({ id }) => id).join(', ')}.`);
  const names = positionals.length === 0 ? current.map(({ id }) => id) : positionals;
  const teams = names.map((name) => name.split('+').map(choose));
  const missing = missingForSearch(teams.flat());
  if (missing !== '') refuse(`The differential test ${missing}.`);
  const { length } = await search({
    teams,
    ids,
    directory: directory.path,
    isVerbose: values.verbose,
    onFinding: ({ report }) => print(`${report}\n`),
  });
  const firstSeeds = ids.filter((id, at) => typeof id === 'number' && ids[at - 1] !== id - 1);
  const from = firstSeeds.length > 0 ? `, from seed ${firstSeeds.join(' and ')}` : '';
  print(`${ids.length - length} passed, ${length} failed${from}`);
  return length === 0 ? 0 : 1;
}

function chooseCases(values: {
  seed?: string;
  cases?: string;
  activation?: boolean;
  hosted?: boolean;
  fixed?: boolean;
  only?: string;
}): readonly CaseId[] {
  const { seed, cases = seed === undefined ? casesDefault : 1, activation, hosted, fixed, only } = values;
  if (only !== undefined) {
    const names = caseNames.filter((name) => name.includes(only));
    return names.length > 0 ? names : refuse(`No fixed case has "${only}" in its name.`);
  }
  if (fixed) return Object.keys(fixedCases);
  const count = whole('--cases', cases, [1, casesMax]);
  if (seed !== undefined) return seedsFrom(whole('--seed', seed, [0, seedMax]), count);
  if (hosted) return seedsFrom(freshSeed(firstHostedSeed), count);
  return activation ? seedsFrom(freshSeed(firstActivationSeed), count) : freshMix(count);
}

function whole(option: string, given: string | number, [min, max]: readonly [number, number]): number {
  const value = Number(given);
  const isValid = Number.isInteger(value) && value >= min && value <= max;
  return isValid ? value : refuse(`${option} must be a whole number from ${min} to ${max}.`);
}

function refuse(message: string): never {
  throw new LicError('INVALID_ARGUMENT', message);
}
