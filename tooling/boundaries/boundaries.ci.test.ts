import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { spawnSync } from '@lic/support/children';
import { expect, onTestFinished, test } from 'vitest';
import { root } from '../workspace/process.mjs';

/** The files of a sample repository, each with the import rules that it breaks. */
const files: Record<string, readonly [source: string, ...rules: string[]]> = {
  'packages/interfaces/src/index.ts': ['export {};'],
  'packages/interfaces/src/events.ts': [
    "import 'node:events';",
    'contracts-import-nothing',
    'browser-packages-without-node',
  ],
  'packages/shared/overload/src/index.ts': ['export {};'],
  'packages/interfaces/src/queue.ts': ["import '@lic/overload';", 'contracts-import-nothing', 'interfaces-imports'],
  'packages/core/src/index.ts': ["import '@lic/interfaces';"],
  'packages/core/src/talks.ts': ["import '@lic/protocol';", 'core-imports'],
  'packages/core/src/reads.ts': ["import 'node:fs';", 'browser-packages-without-node'],
  'packages/core/src/crypto/node.ts': ["import 'node:crypto';"],
  'packages/core/src/lost.ts': ["import './nowhere.ts';", 'could-not-resolve'],
  'packages/core/src/chicken.ts': ["import type {} from './egg.ts';", 'no-cycles'],
  'packages/core/src/egg.ts': ["import type {} from './chicken.ts';"],
  'packages/protocol/src/index.ts': ["import '@lic/core';"],
  'packages/consensus/src/index.ts': ["import '@lic/transport-tcp';", 'consensus-imports'],
  'packages/transport-tcp/src/index.ts': ['export {};'],
  'packages/transport-tcp/src/tcp.test.ts': ["import '@lic/testkit';"],
  'packages/transport-tcp/src/testing/pair.ts': ["import '@lic/testkit';"],
  'packages/transport-tcp/src/tcp.test.fixture.ts': ["import './testing/pair.ts';"],
  'packages/transport-tcp/src/tested.ts': ["import './tcp.test.ts';", 'tests-are-not-imported'],
  'packages/transport-ws/src/index.ts': ["import '@lic/testkit';", 'transport-ws-imports', 'testkit-is-for-tests'],
  'packages/transport-ws/src/ws.test.ts': ["import '@lic/consensus';", 'transport-ws-tests-import'],
  'packages/test-tools/testkit/src/index.ts': ["import '@lic/interfaces';"],
  'packages/server-app/src/index.ts': ["import '@lic/consensus';", 'server-app-imports'],
  'packages/server-app/src/cluster/clock/clock.ts': ["import '../peers/link.ts';"],
  'packages/server-app/src/cluster/peers/link.ts': ['export {};'],
  'packages/server-app/src/cluster/peers/link.test.ts': ["import '../clock/clock.ts';"],
  'packages/server-app/src/cluster/peers/upward.ts': ["import type {} from '../clock/clock.ts';", 'import-order'],
  'packages/server-app/src/cluster/roster/sideways.ts': ["import '../clock/clock.ts';", 'import-order'],
  'packages/server-app/src/sessions/to-the-top.ts': ["import '../index.ts';", 'import-order'],
  'packages/server-app/src/sessions/to-unlisted.ts': ["import '../attic/leaf.ts';", 'in-the-import-order'],
  'packages/server-app/src/attic/leaf.ts': ['export {};'],
  'packages/server-app/src/attic/box.ts': ["import '../cluster/peers/link.ts';", 'in-the-import-order'],
  'packages/client/src/index.ts': ["import 'borrowed';", 'declared-dependencies'],
  'node_modules/borrowed/index.js': ['export {};'],
  'packages/newcomer/src/index.ts': ["import '@lic/interfaces';", 'in-the-table'],
  'packages/test-tools/simulator/src/main.ts': ["import '@lic/consensus';"],
  'labs/support/src/status.ts': ["import '../../../packages/core/src/index.ts';", 'import-by-name'],
  'packages/core/src/by-path.ts': ["import type {} from '../../interfaces/src/index.ts';", 'import-by-name'],
  'packages/core/src/by-path.test.ts': ["import '../../interfaces/src/index.ts';", 'import-by-name'],
  'packages/shared/sockets/src/index.ts': ["import '../../overload/src/index.ts';", 'import-by-name'],
  'packages/shared/sockets/src/deep/own.ts': ["import '../index.ts';"],
  'packages/consensus-etcd/src/index.ts': ['export {};'],
  'packages/consensus/src/by-prefix.test.ts': [
    "import '../../consensus-etcd/src/index.ts';",
    'import-by-name',
    'consensus-tests-import',
  ],
  'tooling/bundling/tsup.ts': ['export {};'],
  'packages/core/tsup.config.ts': ["import '../../tooling/bundling/tsup.ts';"],
  'packages/interfaces/src/internal.ts': ['export {};'],
  'packages/core/src/shares.ts': ["import '@lic/interfaces/internal';"],
  'examples/unix-transport/src/index.ts': ["import '@lic/interfaces/internal';", 'examples-import-public-entries'],
  'apps/command/src/main.ts': ["import '@lic/simulator/main';", 'command-imports'],
  'apps/command/src/program.ts': ["import '@lic/setup/commands';"],
  'apps/setup/src/commands.ts': ['export {};'],
  'apps/server/src/commands.ts': ["import '@lic/setup/commands';", 'server-imports'],
  'apps/jobs/src/commands.ts': ["import '@lic/server/commands';", 'jobs-imports'],
  'packages/interfaces/src/heap.ts': ['export {};'],
  'packages/interfaces/src/logger.ts': ["import './heap.ts';", 'only-contracts'],
  'packages/shared/runtime/src/index.ts': ['export {};'],
  'packages/shared/runtime/src/internal/text.ts': ['export {};'],
  'packages/core/src/words.ts': ["import '@lic/runtime/internal/text';"],
  'packages/core/src/ticks.ts': ["import '@lic/runtime';", 'pure-packages'],
  'apps/command/src/rehearsal.ts': ["import '@lic/testkit';", 'testkit-is-for-tests'],
  'apps/command/src/rehearsal.test.ts': ["import '@lic/testkit';"],
  'packages/core/src/ledger/index.ts': ['export {};'],
  'packages/core/src/ledger/contract/limits.ts': ['export {};'],
  'packages/core/src/bounds.ts': [
    "import './ledger/contract/limits.ts'; import type { Ledger } from './ledger/index.ts';",
  ],
  'packages/core/src/internal.ts': ["export * from './ledger/index.ts';", 'ledger-has-its-own-entry'],
  'packages/client/src/standalone/stored.ts': ["import '@lic/core/ledger/index';"],
  'packages/client/src/eager.ts': ["import '@lic/core/ledger/index';", 'clients-load-the-ledger-on-demand'],
  'packages/vendor-side/hosting/src/index.ts': ["import '@lic/core';"],
  'packages/core/src/sells.ts': ["import '@lic/hosting';", 'core-imports', 'triad-without-the-vendor'],
  'packages/server-app/src/hosted/waking.ts': ['export {};'],
  'packages/server-app/src/lifecycle/composition/behaviour-of.ts': ["import '../../hosted/waking.ts';"],
  'packages/server-app/src/lifecycle/run.ts': ["import '../hosted/waking.ts';", 'hosted-behind-the-option'],
};

/** Makes each package of the sample importable by its name, with an entry point for each of its source files. */
function linkPackages(directory: string): void {
  const packages = new Set(Object.keys(files).flatMap((path) => /^.+(?=\/src\/)/.exec(path) ?? []));
  mkdirSync(join(directory, 'node_modules/@lic'));
  for (const path of packages) {
    const manifest = { name: `@lic/${basename(path)}`, exports: { '.': './src/index.ts', './*': './src/*.ts' } };
    writeFileSync(join(directory, path, 'package.json'), JSON.stringify(manifest));
    symlinkSync(join(directory, path), join(directory, 'node_modules', manifest.name), 'junction');
  }
}

test('an import that the table does not allow is an error', () => {
  const directory = mkdtempSync(join(tmpdir(), 'lic-boundaries-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  for (const [path, [source]] of Object.entries({
    ...files,
    'tsconfig.json': ['{ "include": ["packages"] }'] as const,
  })) {
    mkdirSync(dirname(join(directory, path)), { recursive: true });
    writeFileSync(join(directory, path), source);
  }
  linkPackages(directory);

  const depcruise = join(root, 'node_modules/.bin/depcruise');
  const args = [
    '--config',
    join(root, '.dependency-cruiser.mjs'),
    '--output-type',
    'json',
    'packages',
    'apps',
    'labs',
    'examples',
  ];
  const run = spawnSync(depcruise, args, { cwd: directory, encoding: 'utf8' });

  const found: Record<string, string[]> = {};
  const { summary } = JSON.parse(run.stdout) as {
    summary: { error: number; violations: { from: string; rule: { name: string } }[] };
  };
  for (const { from, rule } of summary.violations) {
    found[from] = [...(found[from] ?? []), rule.name].sort();
  }
  const expected = Object.entries(files).map(([path, [, ...rules]]) => [path, rules.sort()] as const);
  expect(found).toEqual(Object.fromEntries(expected.filter(([, rules]) => rules.length > 0)));
  expect(summary.error).toBe(summary.violations.length);
});
