import * as parser from '@typescript-eslint/parser';
import { defineConfig } from 'eslint/config';
import { browserPackages, testFileGlobs } from './tooling/boundaries/table.mjs';

// Rules of this repository alone. Biome formats and has the general rules, and .oxlintrc.json those that need types.

const useRuntime =
  'Time, timers and randomness come in through the Runtime contract, so that virtual time can drive them.';
const waits = ['setTimeout', 'setInterval', 'clearTimeout', 'clearInterval'];
const timers = [...waits, 'setImmediate', 'clearImmediate'];

/** @typedef {import('eslint').Linter.RuleEntry} RuleEntry */

const nodeGlobals = ['Buffer', 'process', '__dirname', '__filename', 'require'].map((name) => ({
  name,
  message:
    'This package also runs in a browser: put what needs Node in a file node.ts, chosen by the `node` condition.',
}));

/** @type {(names: readonly string[]) => { name: string; message: string }[]} */
const restrictedGlobals = (names) => names.map((name) => ({ name, message: useRuntime }));
/** @type {(names: readonly string[]) => RuleEntry} */
const restrictedCalls = (names) => [
  'error',
  {
    // Also socket.setTimeout and globalThis.setTimeout.
    selector: `CallExpression[callee.property.name=/^(${names.join('|')})$/]`,
    message: useRuntime,
  },
  { selector: 'NewExpression[callee.name="Date"][arguments.length=0]', message: useRuntime },
  { selector: 'CallExpression[callee.name="Date"]', message: useRuntime },
  {
    selector: 'CallExpression[callee.property.name=/^(getRandomValues|randomUUID|randomBytes|randomInt)$/]',
    message: useRuntime,
  },
];

/** @type {Record<string, RuleEntry>} */
const oneRuntime = {
  'no-restricted-globals': ['error', ...restrictedGlobals([...timers, 'performance'])],
  'no-restricted-syntax': restrictedCalls(timers),
  'no-restricted-properties': [
    'error',
    ...[
      ['Date', 'now'],
      ['Math', 'random'],
      ['crypto', 'getRandomValues'],
      ['crypto', 'randomUUID'],
      ['process', 'hrtime'],
      ['process', 'uptime'],
      ['AbortSignal', 'timeout'],
    ].map(([object, property]) => ({ object, property, message: useRuntime })),
  ],
  'no-restricted-imports': [
    'error',
    {
      paths: [
        ...['node:timers', 'node:timers/promises', 'node:perf_hooks', 'timers', 'timers/promises', 'perf_hooks'].map(
          (name) => ({
            name,
            message: useRuntime,
          }),
        ),
        {
          name: 'node:crypto',
          importNames: [
            'randomBytes',
            'randomFill',
            'randomFillSync',
            'randomInt',
            'randomUUID',
            'getRandomValues',
            'webcrypto',
          ],
          message: useRuntime,
        },
      ],
    },
  ],
};

const exempt = [
  'packages/runtime/**',
  'apps/server/src/test-server/unfaked-runtime.ts',
  'apps/console/src/page/clock.ts',
  ...testFileGlobs,
  '**/*.config.ts',
  '**/bench/**',
  'examples/**',
  'tooling/**',
  '*.ts',
];

export default defineConfig(
  { ignores: ['**/dist/**', '**/coverage/**', '**/fixture/**', '**/*.mjs', '**/*.js'] },
  {
    files: ['**/*.{ts,tsx}'],
    ignores: exempt,
    linterOptions: { reportUnusedDisableDirectives: 'error' },
    languageOptions: { parser },
    rules: oneRuntime,
  },
  {
    // The virtual runtime and the simulator let real input and output run between two virtual instants.
    files: ['packages/testkit/src/virtual*.ts', 'packages/testkit/src/virtual*/**', 'packages/simulator/src/**'],
    ignores: exempt,
    rules: {
      'no-restricted-globals': ['error', ...restrictedGlobals([...waits, 'performance'])],
      'no-restricted-syntax': restrictedCalls(waits),
    },
  },
  {
    files: [...browserPackages.map((name) => `packages/${name}/src/**`), 'apps/console/src/**'],
    ignores: [...exempt, '**/node.ts', '**/node/**'],
    rules: { 'no-restricted-globals': ['error', ...restrictedGlobals([...timers, 'performance']), ...nodeGlobals] },
  },
);
