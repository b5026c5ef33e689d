import { readdirSync, readFileSync } from 'node:fs';
import { describe, it } from 'vitest';
import type { ScenarioFile } from './testing/scenarios/format.ts';
import { ScenarioRunner } from './testing/scenarios/scenario-runner.ts';

const directory = new URL('../../protocol/scenarios/', import.meta.url);
const seeds = process.env.LIC_LONG === '1' ? 20 : 1;

// In this client an operation begins in `withLicense`, which has tests of its own.
const fileNames = readdirSync(directory).filter((name) => name.endsWith('.json') && name !== 'operations.json');

describe.each(fileNames)('%s', (fileName) => {
  const file = JSON.parse(readFileSync(new URL(fileName, directory), 'utf8')) as ScenarioFile;

  for (const { name, steps } of file.scenarios)
    it(name, async () => {
      for (let seed = 1; seed <= seeds; seed++) await new ScenarioRunner(file, seed).play(steps);
    });
});
