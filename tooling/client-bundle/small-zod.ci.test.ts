import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { build, type Plugin } from 'esbuild';
import fc from 'fast-check';
import { beforeAll, expect, test } from 'vitest';
import { root } from '../workspace/process.mjs';
import { smallSchemas } from './plugins.ts';

type Parsers = Record<'parseLicense' | 'decodeServerMessage', (text: string) => unknown>;

async function parsersWith(plugins: Plugin[]): Promise<Parsers> {
  const { outputFiles } = await build({
    stdin: {
      contents: `export { parseLicense } from '@lic/core'; export { decodeServerMessage } from '@lic/protocol/internal';`,
      resolveDir: join(root, 'packages/client'),
    },
    conditions: ['@lic/source'],
    platform: 'node',
    format: 'esm',
    bundle: true,
    write: false,
    plugins,
  });
  return import(`data:text/javascript;base64,${Buffer.from(outputFiles[0]?.text ?? '').toString('base64')}`);
}

let whole: Parsers;
let small: Parsers;
beforeAll(async () => {
  [whole, small] = await Promise.all([parsersWith([]), parsersWith([smallSchemas(root)])]);
});

const conversations = join(root, 'packages/protocol/conversations');
const messages = readdirSync(conversations)
  .filter((name) => name.endsWith('.jsonl'))
  .flatMap((name) => readFileSync(join(conversations, name), 'utf8').trim().split('\n'))
  .flatMap((line) => JSON.parse(line).server ?? []);

const license = JSON.parse(messages.find((message) => message.license !== undefined).license);
license.features.push({
  name: 'all-terms',
  version: '1.0',
  count: 5,
  expiresAt: '2030-12-31',
  graceDays: 3,
  sharedBy: ['user'],
  leaseSeconds: 30,
  borrow: { longestSeconds: 60, countMax: 1, returnsMax: 1, returnsPer: 'day' },
  vendorData: 'a b',
});

const oddValues = [undefined, null, true, -1, 0, 1, 1.5, 1e9, '', ' ', 'x', 'x'.repeat(5_000), [], [1], {}, { a: 1 }];

/** A copy of the value, in which the part that `steps` lead to is replaced. */
function changed(value: unknown, steps: readonly number[], part: unknown): unknown {
  const [step, ...rest] = steps;
  if (step === undefined || typeof value !== 'object' || value === null) return part;
  const keys = [...Object.keys(value), ...(Array.isArray(value) ? [String(value.length)] : ['other'])];
  const key = keys[step % keys.length] ?? '';
  return Object.assign(structuredClone(value), { [key]: changed(Reflect.get(value, key), rest, part) });
}

function outcome(parse: (text: string) => unknown, value: unknown) {
  try {
    return { value: parse(JSON.stringify(value)) };
  } catch (error) {
    return { error: String(error) };
  }
}

test.for([
  ['parseLicense', [license]],
  ['decodeServerMessage', messages],
] as const)('%s accepts and refuses the same with the small zod, in the same words', ([name, samples]) => {
  for (const sample of samples) expect(outcome(small[name], sample)).toEqual({ value: sample });
  const steps = fc.array(fc.nat(), { minLength: 1, maxLength: 5, size: 'max' });
  fc.assert(
    fc.property(fc.constantFrom(...samples), steps, fc.constantFrom(...oddValues), (sample, path, part) => {
      const value = changed(sample, path, part);
      expect(outcome(small[name], value)).toEqual(outcome(whole[name], value));
    }),
    { seed: 1, numRuns: 1_500 },
  );
});
