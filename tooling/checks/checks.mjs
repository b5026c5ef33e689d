import { capture } from '../workspace/process.mjs';

/** The native compiler is five times faster. Other tools import the JavaScript compiler. */
export const compiler = 'node_modules/typescript-native/bin/tsc';

/**
 * Checks the types of everything and writes the declarations. Projects are checked in parallel, and several checkers in
 * one project would repeat each other's work.
 */
export const types = /** @type {const} */ (['node', compiler, '-b', '--checkers', '1']);

/**
 * The static checks, by name and in their order. The last two use all CPUs, so that none idles at the end.
 *
 * @type {Record<string, readonly [command: string, ...args: string[]]>}
 */
const checks = {
  types,
  // Reads the bundles and the output of `types`.
  packaging: ['node', 'tooling/release/packaging.mjs'],
  boundaries: ['depcruise', 'packages', 'apps', 'labs', 'examples'],
  'dead-code': ['knip', '--no-config-hints'],
  lint: ['oxlint'],
  format: ['biome', 'check', '--error-on-warnings', '--colors=off', '.'],
};

/**
 * Runs checks, two at a time. Prints one line for a check that passes, and the whole output of a check that fails.
 *
 * @param {readonly string[]} names The checks to run. An empty list means all checks.
 * @param {() => Promise<number>} bundle Bundles the packages, and resolves to an exit code.
 * @returns {Promise<boolean>} Whether all have passed.
 */
export const runChecks = async (names, bundle) => {
  const unknown = names.filter((name) => !(name in checks));
  if (unknown.length > 0)
    throw new Error(`No check ${unknown.join(', ')}: there are ${Object.keys(checks).join(', ')}`);
  const selected = Object.keys(checks).filter((name) => names.length === 0 || names.includes(name));
  const queue = selected.filter((name) => name !== 'types' && name !== 'packaging');
  let havePassed = true;
  /** @param {string} name */
  const run = async (name) => {
    const [command, ...args] = checks[name] ?? [''];
    const { ok, output, seconds } = await capture(command, args);
    console.log(`${ok ? 'ok    ' : 'FAILED'} ${name} (${seconds.toFixed(1)} s)`);
    if (!ok) {
      console.log(output.trimEnd());
      havePassed = false;
    }
  };
  const runQueue = async () => {
    for (let name = queue.shift(); name !== undefined; name = queue.shift()) await run(name);
  };

  // Only `types` runs beside the bundler, whose temporary files the other checks would see.
  const typesChecked = selected.includes('types') ? run('types') : undefined;
  const needsBundles = selected.includes('packaging');
  if (needsBundles && (await bundle()) !== 0) {
    await typesChecked;
    return false;
  }
  const runAfterTypes = async () => {
    await typesChecked;
    if (needsBundles) await run('packaging');
    await runQueue();
  };
  await Promise.all([runAfterTypes(), runQueue()]);
  return havePassed;
};
