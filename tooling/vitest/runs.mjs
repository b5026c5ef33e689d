// Which tests `npm run test:ci` and `npm run test:long` run: see docs/internals/testing.md.
import { existsSync, readFileSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { earlierNode26, node22, node24 } from '../ci/conda-programs.mjs';
import { newerEtcd } from '../ci/debian-programs.mjs';
import { newestNodeMajor, pinnedNode, whyNotAsPinned } from '../ci/newest-node.mjs';
import { prebuildOpenssl } from '../release/openssl.mjs';
import { root } from '../workspace/process.mjs';
import { sourceFiles } from '../workspace/source-files.mjs';
import { failInvalidSkips, isCi, runVitest } from './tests.mjs';

/** @typedef {import('./outcome-reporter.ts').Outcome} Outcome */
/**
 * @typedef {object} Run
 * @property {Record<string, string>} env
 * @property {Record<string, (env: Record<string, string>) => Promise<Outcome>>} parts By name, in their order.
 */

/** Tests of the code that uses Node's private APIs. */
const socketTests = ['packages/shared/sockets/src/node', 'packages/transport-tcp', 'packages/transport-ws'];

/** The floods that depend most on Node, and all floods simultaneously. */
const longTestsOnNewestNode = [
  'labs/e2e/src/flood.long.test.ts',
  '--testNamePattern=checkouts: (pipelined|uploads|ws|all kinds)',
];

/** Tests that depend on etcd's version: its error format, its permissions and its restores. */
const testsOnNewerEtcd = [
  'packages/consensus-etcd/src/gateway',
  'packages/consensus-etcd/src/engine/restored-cluster.ci.test.ts',
];

/** Tests of commands on real servers. CI runs them on the newest Node, and the long run also on the machine's. */
const commandTests = [
  'apps/command/src/tests/server/cli/admin/license-changes.ci.test.ts',
  'apps/command/src/tests/commands-on-triad.ci.test.ts',
  'apps/command/src/tests/server/daemon/alerts/alerts.ci.test.ts',
  'apps/command/src/tests/server/daemon/http-seats.ci.test.ts',
  'apps/command/src/tests/server/backup/backup.ci.test.ts',
  'apps/command/src/tests/setup/triad/triad-directory.ci.test.ts',
  'labs/e2e/src/run-and-agent.ci.test.ts',
];

/** What shows that a file has further tests, longer searches or other seeds under LIC_LONG. */
const searchPattern =
  /\btags\b.*'long'|@module-tag long|process\.env\W+LIC_LONG|\bgeneratedInput\(process|from 'fast-check'|\b(servedSince|compatibilityScenarios)\b/;

/** The test files that run only with LIC_LONG, or search further with it. */
export const longTests = () =>
  sourceFiles(/\.test\.ts$/).filter(
    (path) => path.endsWith('.long.test.ts') || searchPattern.test(readFileSync(join(root, path), 'utf8')),
  );

/**
 * Runs some tests again on a newer version of a program.
 *
 * @param {string} what
 * @param {string} reason Why the tests can't run here. Empty if they can.
 * @param {Parameters<typeof runVitest>} run
 */
const runAgain = async (what, reason, run) => {
  const name = `the tests on ${what}`;
  if (reason !== '')
    return failInvalidSkips({ passed: 0, failed: [], skipped: [{ name, reason }] }, { ci: isCi, filtered: false });
  console.log(`\nRunning some tests again on ${what}`);
  const outcome = await runVitest(...run);
  return { ...outcome, failed: outcome.failed.map((test) => ({ ...test, name: `${what}: ${test.name}` })) };
};

/** The PATH with this directory first. @param {string} directory */
const pathWith = (directory) => [directory, process.env.PATH].join(delimiter);

/**
 * @param {string} what
 * @param {{ path: string; missing(): string }} node
 * @param {readonly string[]} args
 * @param {Record<string, string>} [env] Without it, only short tests run.
 */
const runOnNode = (what, { path, missing }, args, env) =>
  runAgain(what, missing(), [args, { node: path, env: { ...env, PATH: pathWith(dirname(path)) } }]);

const shippedNode = {
  path: pinnedNode.path,
  missing: () => whyNotAsPinned(pinnedNode) && 'needs the Node of releases: node tooling/ci/newest-node.mjs',
};

const missingNewerEtcd = () =>
  existsSync(newerEtcd.prefix) ? '' : 'needs etcd 3.5: node tooling/ci/tools.mjs etcd, on Debian';

/** The long tests of some projects of `vitest.config.ts`. @param {string[]} names @returns {Run['parts'][string]} */
const longProjects =
  (...names) =>
  (env) =>
    runVitest([...names.map((name) => `--project=${name}`), ...longTests(), ...commandTests], { env });

/** @type {Run} */
export const ciRun = {
  env: { LIC_ALL_FILES: '1' },
  parts: {
    integrations: (env) => runVitest(['--tags-filter=!long'], { env }),
    'newer-etcd': (env) =>
      runAgain('etcd 3.5', missingNewerEtcd(), [
        [...testsOnNewerEtcd, '--tags-filter=!long'],
        { env: { ...env, PATH: pathWith(join(newerEtcd.prefix, 'usr/bin')) } },
      ]),
  },
};

/** @type {Run} */
export const longRun = {
  env: { LIC_LONG: '1' },
  parts: {
    installations: async (env) => {
      await prebuildOpenssl();
      return longProjects('installations')(env);
    },
    'end-to-end': longProjects('conformance', 'end-to-end'),
    searches: longProjects('offices', 'unit'),
    floods: longProjects('floods'),
    // CI runs the slow tests only on the newest Node.
    short: () => runVitest([]),
    'newest-node': (env) => runOnNode(`Node ${newestNodeMajor}`, shippedNode, longTestsOnNewestNode, env),
    'node-22': () => runOnNode('Node 22', node22, []),
    'node-24': () => runOnNode('Node 24', node24, []),
    'node-26.10': () => runOnNode('Node 26.10', earlierNode26, socketTests),
  },
};

/**
 * Runs the parts that `args` name, or all parts. Other arguments, such as paths, are passed to vitest.
 *
 * @param {Run} run
 * @param {readonly string[]} args
 * @returns {Promise<Outcome>}
 */
export const runParts = async ({ env, parts }, args) => {
  if (!args.every((arg) => Object.hasOwn(parts, arg))) return runVitest(args, { env });
  /** @type {Outcome[]} */
  const outcomes = [];
  for (const [name, part] of Object.entries(parts))
    if (args.length === 0 || args.includes(name)) outcomes.push(await part(env));
  return {
    passed: outcomes.reduce((sum, { passed }) => sum + passed, 0),
    failed: outcomes.flatMap(({ failed }) => failed),
    skipped: outcomes.flatMap(({ skipped }) => skipped),
  };
};
