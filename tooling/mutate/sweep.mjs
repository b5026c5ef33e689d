// Tries each mutant on those test files of one package that reach it.
import { createHash } from 'node:crypto';
import { appendFileSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { root, StepError } from '../workspace/process.mjs';
import { runTests } from './copy.mjs';
import { withEdit, withProbes } from './mutants.mjs';

/** @typedef {import('./mutants.mjs').Mutant & { id: number; file: string; text: string }} Site */
/** @typedef {'caught' | 'timed out' | 'survived' | 'not reached'} Verdict */

/** Each line has a key, a tab and a verdict. */
const journal = join(root, 'mutants.log');

/** @param {readonly unknown[]} parts */
const keyOf = (...parts) => createHash('sha256').update(JSON.stringify(parts)).digest('base64url');

/** Runs all short tests with probes instead of faults. @param {string} copy @param {string} directory @param {readonly Site[]} sites */
const measureReach = async (copy, directory, sites) => {
  const texts = new Map(sites.map(({ file, text }) => [file, text]));
  const sitesIn = (/** @type {string} */ file) => sites.filter((site) => site.file === file);
  for (const [file, text] of texts) writeFileSync(join(copy, file), withProbes(text, sitesIn(file)));
  const { results, hasFailed } = await runTests(copy, directory);
  for (const [file, text] of texts) writeFileSync(join(copy, file), text);
  if (!hasFailed) return results.sort((one, other) => one.ms - other.ms);
  throw new StepError(`The tests of ${directory} fail without a fault, at or after ${results.at(-1)?.testFile}.`);
};

/**
 * @param {readonly string[]} copies @param {string} directory @param {readonly Site[]} sites
 * @param {(site: Site, verdict: Verdict) => void} onVerdict
 */
export const sweep = async (copies, directory, sites, onVerdict) => {
  // Every copy runs them, which also fills its cache of compiled modules.
  const [tests = []] = await Promise.all(copies.map((copy) => measureReach(copy, directory, sites)));
  const lines = readFileSync(journal, { encoding: 'utf8', flag: 'a+' }).split('\n');
  const known = new Map(lines.map((line) => /** @type {[string, Verdict]} */ (line.split('\t'))));
  const paths = readdirSync(join(copies[0] ?? '', directory, 'src'), { recursive: true }).map((path) => `src/${path}`);
  const helpers = paths.filter((path) => /\/testing\/.*\.ts$|\.test\.\w+\.ts$/.test(path));

  /** @param {string} copy @param {Site} site @returns {Promise<Verdict>} */
  const judge = async (copy, site) => {
    // Test files share their modules, so any of them may depend on what ran during an import.
    const isLoaded = tests.some(({ loaded }) => loaded?.includes(site.id));
    const reaching = tests.filter(({ reached }) => isLoaded || reached?.includes(site.id));
    if (reaching.length === 0) return 'not reached';
    // A caught fault stays caught. A survivor is tried again when its tests or their helpers change.
    const mutated = withEdit(site.text, site);
    const testFiles = [...reaching.map(({ testFile }) => testFile), ...helpers];
    const testTexts = testFiles.map((file) => readFileSync(join(copy, directory, file), 'utf8'));
    const [caughtKey, survivedKey] = [keyOf(directory, mutated), keyOf(directory, mutated, testTexts.sort())];
    const earlier = known.get(caughtKey) ?? known.get(survivedKey);
    if (earlier !== undefined) return earlier;
    writeFileSync(join(copy, site.file), mutated);
    const { results, hasFailed, isTimedOut } = await runTests(copy, directory, reaching);
    writeFileSync(join(copy, site.file), site.text);
    // A file that has caught one fault is likely to catch the next.
    const catcher = reaching[results.filter(({ ok }) => ok).length];
    if (catcher !== undefined) tests.unshift(...tests.splice(tests.indexOf(catcher), 1));
    const verdict = isTimedOut ? 'timed out' : hasFailed ? 'caught' : 'survived';
    appendFileSync(journal, `${verdict === 'survived' ? survivedKey : caughtKey}\t${verdict}\n`);
    return verdict;
  };

  const queue = sites.values();
  const work = async (/** @type {string} */ copy) => {
    for (const site of queue) onVerdict(site, await judge(copy, site));
  };
  await Promise.all(copies.map(work));
};
