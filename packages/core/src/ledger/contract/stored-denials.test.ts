// The state hash covers stored denials and refusals, so servers of two releases must store the same texts. Never update
// these samples: change the shown wording in denial-wording.ts instead.
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { releasedCases, runCase, storedText, version15Cases } from '../testing/denial-cases.ts';
import { denialCodes } from './denial-codes.ts';

type Samples = Record<string, { readonly text: string; readonly hash: string }>;

function read(file: string): unknown {
  return JSON.parse(readFileSync(new URL(`../testing/${file}`, import.meta.url), 'utf8'));
}

function samplesOf(cases: typeof releasedCases, ledgerVersion: number): Samples {
  return Object.fromEntries(
    Object.entries(cases).map(([name, run]) => {
      const { reply, hash } = runCase(run, ledgerVersion);
      return [name, { text: storedText(reply), hash }];
    }),
  );
}

const textsOf = (samples: Samples): string[] => Object.values(samples).map(({ text }) => text);

/** The code of release 0.9.0 produced this file from the same cases. */
const released = read('denials-0.9.0.json') as Samples;

it('has the state hash of 0.9.0 after each denial and refusal', () => {
  expect(samplesOf(releasedCases, 14)).toEqual(released);
});

it('has a sample of 0.9.0 for every denial code', () => {
  const sampled = new Set(textsOf(released).map((text) => text.split(':')[0]));
  expect(sampled).toEqual(new Set([...Object.keys(denialCodes), 'refused']));
});

it('keeps the texts that ledger version 15 has added', () => {
  expect(textsOf(samplesOf(version15Cases, 15))).toEqual(read('denials-version-15.json'));
});
