import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { spawnSync } from '@lic/support/children';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { browserPackages } from '../boundaries/table.mjs';
import { write } from '../release/files.mjs';
import { root } from '../workspace/process.mjs';

/** Sources that use real time or randomness, each with the rule that forbids it. */
const ambient = [
  ['Date.now()', 'no-restricted-properties'],
  ['Math.random()', 'no-restricted-properties'],
  ['crypto.randomUUID()', 'no-restricted-properties'],
  ['new Date()', 'plugin'],
  ['Date()', 'plugin'],
  ['performance.now()', 'no-restricted-globals'],
  ['setTimeout(() => {}, 1)', 'no-restricted-globals'],
  ['setImmediate(() => {})', 'no-restricted-globals'],
  ['globalThis.setInterval(() => {}, 1)', 'no-restricted-properties'],
  ['AbortSignal.timeout(1)', 'no-restricted-properties'],
  ["import 'node:timers/promises'", 'no-restricted-imports'],
  ["export { randomBytes } from 'node:crypto'", 'no-restricted-imports'],
] as const;

type Case = readonly [directory: string, source: string, rules: readonly string[]];

const usesBuffer = "Buffer.byteLength('text')";
const inBrowsers = browserPackages.filter((path) => !path.endsWith('/runtime')).map((path) => `${path}/src`);

const cases: readonly Case[] = [
  ...ambient.flatMap(([source, rule]): Case[] => [
    ['packages/transport-tcp/src', source, [rule]],
    ['packages/core/src', source, [rule]],
    ['packages/vendor-side/hosting/src', source, [rule]],
    ['packages/shared/runtime/src', source, []],
    ['packages/core/src/testing', source, []],
  ]),
  ['packages/core/src', 'new Date(0)', []],
  ['packages/test-tools/simulator/src', 'setImmediate(() => {})', []],
  ['packages/test-tools/simulator/src', 'setTimeout(() => {}, 1)', ['no-restricted-globals']],
  ['packages/test-tools/simulator/src', 'Date.now()', ['no-restricted-properties']],
  ...[...inBrowsers, 'apps/console/src'].map((directory): Case => [directory, usesBuffer, ['no-restricted-globals']]),
  ['packages/client/src/node', usesBuffer, []],
  ['packages/transport-tcp/src', usesBuffer, []],
  ['packages/core/src', 'const work = async () => {}; work()', ['no-floating-promises']],
];

const pathOf = (one: Case): string => `${one[0]}/case-${cases.indexOf(one)}.ts`;
const sample = mkdtempSync(join(tmpdir(), 'lic-lint-'));
let errors: readonly { path: string; rule: string | undefined }[] = [];

/** Runs a linter in the sample repository, where it must fail, and returns its JSON report. */
function lint(command: string, ...args: string[]): unknown {
  const bin = join(root, 'node_modules/.bin');
  const env = { ...process.env, OXLINT_TSGOLINT_PATH: join(bin, 'tsgolint') };
  const { status, stdout, stderr } = spawnSync(join(bin, command), args, { cwd: sample, env, encoding: 'utf8' });
  expect(status, stderr).toBe(1);
  return JSON.parse(stdout);
}

beforeAll(() => {
  for (const file of ['.oxlintrc.json', 'biome.json', 'tooling/checks/no-current-date.grit'])
    cpSync(join(root, file), join(sample, file));
  write(join(sample, 'tsconfig.json'), '{ "compilerOptions": { "strict": true, "types": [] } }');
  for (const one of cases) write(join(sample, pathOf(one)), `${one[1]};\nexport {};\n`);
  const oxlint = lint('oxlint', '--format=json') as { diagnostics: { filename: string; code: string }[] };
  const biome = lint('biome', 'lint', '--vcs-enabled=false', '--max-diagnostics=none', '--reporter=json') as {
    diagnostics: { category: string; location: { path: string } }[];
  };
  errors = [
    ...oxlint.diagnostics.map(({ filename, code }) => ({ path: filename, rule: /\((.+)\)/.exec(code)?.[1] })),
    ...biome.diagnostics.map(({ location, category }) => ({ path: location.path, rule: category })),
  ].filter(({ rule = '' }) => /^(no-restricted|no-floating|plugin)/.test(rule));
});

afterAll(() => rmSync(sample, { recursive: true }));

for (const one of cases) {
  const [directory, source, rules] = one;
  test(`in ${directory}, ${source} ${rules.length > 0 ? 'is an error' : 'is allowed'}`, () => {
    expect(errors.filter(({ path }) => path === pathOf(one)).map(({ rule }) => rule)).toEqual(rules);
  });
}
