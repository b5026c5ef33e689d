// Tries each mutant on those tests of one package that reach it.
import { createHash } from 'node:crypto';
import { appendFileSync, readdirSync, readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { basename, join } from 'node:path';
import { root, StepError } from '../workspace/process.mjs';
import { startWorker } from './worker.mjs';

/** @typedef {ReturnType<typeof import('./mutants.mjs').mutantsOf>[number] & { id: number; file: string; text: string }} Site */
/** @typedef {'caught' | 'timed out' | 'survived' | 'not reached'} Verdict */

/** Each line has a key, a tab and a verdict. A survivor has a line for each test file, with that file's text in the key. */
const journal = join(root, 'mutants.log');

/** @param {readonly unknown[]} parts */
const keyOf = (...parts) => createHash('sha256').update(JSON.stringify(parts)).digest('base64url').slice(0, 16);

/** Runs all short tests without a fault, to see which faults each reaches. @param {string} copy @param {string} directory */
const measureReach = async (copy, directory) => {
  const paths = readdirSync(join(copy, directory, 'src'), { recursive: true }).map((path) => `src/${path}`);
  const read = (/** @type {string} */ path) => readFileSync(join(copy, directory, path), 'utf8');
  const helpers = paths.filter((path) => /\/testing\/.*\.ts$|\.test\.\w+\.ts$/.test(path));
  const worker = await startWorker(copy, directory);
  const files = [];
  for (const file of paths.filter((path) => /(?<!\.ci|\.long)\.test\.ts$/.test(path))) {
    const [reply, text] = [await worker.run({ file }), read(file)];
    if (reply?.hasFailed !== false) throw new StepError(`${directory}/${file} fails without a fault.`);
    const key = keyOf(text, helpers.filter((path) => text.includes(`/${basename(path, '.ts')}.`)).map(read));
    const tests = reply.tests.map((test) => ({ ...test, reached: new Set([...test.reached, ...reply.reached]) }));
    // What a second import doesn't reach again runs only once in a process.
    const again = await worker.run({ file, tests: {} });
    files.push({ file, key, tests, runOnce: reply.reached.filter((id) => !again?.reached.includes(id)) });
  }
  await worker.stop();
  return files;
};

/**
 * @param {string} copy @param {string} directory @param {readonly Site[]} sites
 * @param {(site: Site, verdict: Verdict) => void} onVerdict
 */
export const sweep = async (copy, directory, sites, onVerdict) => {
  const files = await measureReach(copy, directory);
  const lines = readFileSync(journal, { encoding: 'utf8', flag: 'a+' }).split('\n');
  const known = new Map(lines.map((line) => /** @type {[string, Verdict]} */ (line.split('\t'))));
  const queue = sites.values();

  const work = async () => {
    let worker = await startWorker(copy, directory);
    const restart = () => worker.stop().then(async () => (worker = await startWorker(copy, directory)));

    /** @param {Site} site @param {boolean} isFirst In a new worker, with all tests. @returns {Promise<Verdict>} */
    const judge = async (site, isFirst) => {
      const siteKey = keyOf(directory, site.text, site.edits);
      const runs = files.flatMap(({ file, key, tests }) => {
        const reaching = tests.filter(({ reached }) => isFirst || reached.has(site.id));
        const times = Object.fromEntries(reaching.map(({ id, ms }) => [id, ms]));
        const ms = reaching.reduce((sum, test) => sum + test.ms, 0);
        return reaching.length === 0 ? [] : { file, key: keyOf(siteKey, key, isFirst), ms, tests: times };
      });
      if (runs.length === 0) return 'not reached';
      const untried = runs.filter(({ key }) => !known.has(key)).sort((one, other) => one.ms - other.ms);
      if (known.has(siteKey) || untried.length === 0) return known.get(siteKey) ?? 'survived';
      if (isFirst) await restart();
      for (const { file, key, tests } of untried) {
        const reply = await worker.run({ file, tests, fault: site.id });
        if (reply?.hasFailed === false) {
          appendFileSync(journal, `${key}\tsurvived\n`);
          continue;
        }
        // The test must pass without the fault. Otherwise, this or an earlier fault has damaged a module's state.
        const last = reply?.tests.at(-1)?.id ?? '';
        const control = reply && (await worker.run({ file, tests: { [last]: tests[last] ?? 0 }, fault: -1 }));
        if (reply !== undefined && control?.hasFailed !== false && !isFirst) return judge(site, true);
        if (reply === undefined || isFirst) await restart();
        const verdict = reply === undefined ? 'timed out' : 'caught';
        appendFileSync(journal, `${siteKey}\t${verdict}\n`);
        return verdict;
      }
      if (isFirst) await restart();
      return 'survived';
    };

    for (const site of queue) {
      const verdict = await judge(site, false);
      const runsOnImport = files.some(({ runOnce }) => runOnce.includes(site.id));
      onVerdict(site, verdict === 'survived' && runsOnImport ? await judge(site, true) : verdict);
    }
    await worker.stop();
  };
  await Promise.all(Array.from({ length: availableParallelism() }, work));
};
