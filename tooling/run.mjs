// Every command of the root package.json: `node tooling/run.mjs COMMAND [ARGS]`.
import { rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { bootstrap } from './workspace/bootstrap.mjs';

bootstrap();

// These modules need the installed dependencies.
const { attach, capture, root, StepError } = await import('./workspace/process.mjs');
const { packageDirectories } = await import('./workspace/packages.mjs');

/**
 * Runs tasks of turbo.json. Prints only failures, because a script may parse the next step's output.
 *
 * @param {readonly string[]} args
 */
const turbo = async (...args) => {
  console.error('Building');
  const { ok, output } = await capture('turbo', ['run', '--output-logs=errors-only', ...args]);
  if (!ok) console.error(output.trimEnd());
  return ok ? 0 : 1;
};

/**
 * Runs one step of the build in this process. The bundlers print their own errors.
 *
 * @param {() => Promise<unknown>} step
 */
const building = async (step) => {
  console.error('Building');
  try {
    await step();
    return 0;
  } catch (error) {
    console.error(error instanceof Error ? error.message : error);
    return 1;
  }
};

/** Bundles all packages without turbo, whose process for each package would add 20 CPU seconds. */
const bundle = () =>
  building(async () => (await import('./bundling/bundle-packages.mjs')).bundlePackages(packageDirectories()));

/** @param {string} script @param {readonly string[]} args */
const runBuilt = async (script, ...args) => (await turbo('build')) || attach(process.execPath, [script, ...args]);

/** The addresses of the page in `examples/browser-compare`. */
const exampleOrigins = ['http://127.0.0.1:8081', 'http://localhost:8081'];

/** Node's arguments that run the sample triad. */
const triad = [
  'apps/server/bin/lic.js',
  'triad',
  '--terms',
  'examples/acme.terms.json',
  '--dir',
  '.lic-data',
  '--set',
  `origins=${JSON.stringify(exampleOrigins)}`,
];

/** Bundles only what a triad and a product need. The command is made from the sources, so neither waits for the other. */
const bundleCommandAndClient = () =>
  building(async () => {
    const { bundleCommand } = await import('./bundling/bundle-command.mjs');
    const { bundleClient } = await import('./bundling/bundle-client.mjs');
    const builds = [bundleCommand(), bundleClient()];
    // After an error in one build, the other must end before it can be started again.
    await Promise.allSettled(builds);
    await Promise.all(builds);
  });

/**
 * Runs the packages' own `test` tasks. Turborepo has one limit for all tasks of a run, so the builds get a run of their
 * own. One vitest uses every CPU, and servers of tests miss their election timeouts when another task runs beside them.
 *
 * @param {readonly string[]} args Turborepo's options.
 */
const testPackages = async (...args) =>
  (await attach('turbo', ['run', 'build', '--output-logs=errors-only', ...args])) ||
  attach('turbo', ['run', 'test', '--concurrency=1', ...args]);

/** Bundles the `lic` command and the conformance suite, and runs the suite. @param {readonly string[]} args */
const conformance = async (...args) => {
  const { bundleCommand } = await import('./bundling/bundle-command.mjs');
  const { bundleConformance, conformanceScript } = await import('./bundling/bundle-conformance.mjs');
  const failed = await building(() => bundleCommand().then(bundleConformance));
  return failed || attach(process.execPath, [conformanceScript, ...args]);
};

/** @typedef {import('./vitest/outcome-reporter.ts').Outcome} Outcome */

/** @type {Outcome} */
const notBuilt = { passed: 0, failed: [{ name: 'the build: its output is above', message: '' }], skipped: [] };

/**
 * A command that runs tests, and prints their outcome. It builds the packages first, except for a plain `npm test`.
 *
 * @param {string} name
 * @param {'ciRun' | 'longRun'} [run] Without it, vitest runs the short files that the arguments select, with their
 * slow tests. Without arguments too, it runs all short files and leaves out their slow tests.
 * @returns {(...args: string[]) => Promise<number>}
 */
const testing =
  (name, run) =>
  async (...args) => {
    const { runVitest, summary } = await import('./vitest/tests.mjs');
    const runs = await import('./vitest/runs.mjs');
    const isPlain = run === undefined && args.length === 0;
    const test = () =>
      run === undefined ? runVitest(isPlain ? ['--tags-filter=!slow'] : args) : runs.runParts(runs[run], args);
    const outcome = isPlain || (await bundle()) === 0 ? await test() : notBuilt;
    console.log(`\n${summary(name, outcome)}`);
    // The end of a long log must name all failures.
    if (outcome.failed.length > 1) console.log(`\n${outcome.failed.map((one) => `FAILED ${one.name}`).join('\n')}`);
    return outcome.failed.length === 0 && outcome.passed > 0 ? 0 : 1;
  };

/** Runs the named checks, or all of them. @param {readonly string[]} names */
const check = async (...names) => {
  const { runChecks } = await import('./checks/checks.mjs');
  return (await runChecks(names, bundle)) ? 0 : 1;
};

/**
 * A command that builds a release artifact. Its argument is the output directory.
 *
 * @param {keyof typeof import('./release/commands.mjs')} name
 * @param {{ needsBuild: boolean }} options
 * @returns {(...args: string[]) => Promise<number>}
 */
const artifact =
  (name, { needsBuild }) =>
  async (directory = join(root, 'release'), ...rest) => {
    if (directory.startsWith('-') || rest.length > 0) {
      console.error(
        `Usage: npm run ${/binary/i.test(name) ? 'binary [-- [--windows] DIRECTORY]' : `${name} [-- DIRECTORY]`}`,
      );
      return 2;
    }
    const destination = resolve(process.env.INIT_CWD ?? '.', directory);
    if (needsBuild) await (await import('./release/build.mjs')).buildPublished();
    await (await import('./release/commands.mjs'))[name](destination);
    return 0;
  };

/** @type {Record<string, (...args: string[]) => Promise<number>>} */
const commands = {
  start: async (...args) => (await bundleCommandAndClient()) || attach(process.execPath, [...triad, ...args]),
  dev: async (...args) => (await import('./bundling/dev.mjs')).develop(bundleCommandAndClient, [...triad, ...args]),
  test: testing('npm test'),
  'test:packages': testPackages,
  'test:ci': testing('npm run test:ci', 'ciRun'),
  'test:long': testing('npm run test:long', 'longRun'),
  // One compiler process writes the declarations in half the time that the packages' `typecheck` tasks take.
  build: async (...args) => (await turbo('build', ...args)) || check('types'),
  bundle,
  prepare: artifact('prepare', { needsBuild: true }),
  pack: artifact('pack', { needsBuild: true }),
  binary: (...args) =>
    artifact(args.includes('--windows') ? 'windowsBinary' : 'binary', { needsBuild: false })(
      ...args.filter((arg) => arg !== '--windows'),
    ),
  deb: artifact('deb', { needsBuild: false }),
  rpm: artifact('rpm', { needsBuild: false }),
  // It builds by itself, after it has checked its settings.
  release: artifact('release', { needsBuild: false }),
  bump: artifact('bump', { needsBuild: false }),
  changeset: async (...args) => (await import('./release/changesets.mjs')).changeset(args),
  check,
  docs: async (...args) => (await import('./docs-site/commands.mjs')).docs(args),
  conformance,
  sim: (...args) => runBuilt('packages/test-tools/simulator/dist/main.js', ...args),
  bench: (...args) => runBuilt('labs/bench/dist/main.js', ...args),
  matrix: (...args) => runBuilt('labs/fault-lab/dist/matrix.js', ...args),
  'fault-lab': (...args) => runBuilt('labs/fault-lab/dist/fault-lab.js', ...args),
  soak: (...args) => runBuilt('labs/soak/dist/main.js', ...args),
  sbom: async (file) => (await import('./release/sbom.mjs')).writeSbom(file),
  model: async (...args) => (await import('./checks/models.mjs')).checkModels(args),
  mutate: async (...args) => (await import('./mutate/mutate.mjs')).mutate(args),
  format: (...args) => attach('biome', ['check', '--write', ...(args.length > 0 ? args : ['.'])]),
  clean: async () => {
    const outputs = [root, ...packageDirectories()].map((directory) => join(directory, 'dist'));
    for (const directory of [...outputs, join(root, 'node_modules/.experimental-vitest-cache')])
      rmSync(directory, { recursive: true, force: true });
    return 0;
  },
};

const [name = '', ...args] = process.argv.slice(2);
const command = commands[name];
if (command === undefined) {
  console.error(`No command ${JSON.stringify(name)}: there are ${Object.keys(commands).join(', ')}`);
  process.exitCode = 2;
} else {
  process.exitCode = await command(...args).catch((error) => {
    if (!(error instanceof StepError)) throw error;
    console.error(error.message);
    return 1;
  });
}
