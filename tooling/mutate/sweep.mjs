// Tries each mutant on those tests of one package that reach it.
import { createHash } from 'node:crypto';
import { appendFileSync, readdirSync, readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { basename, join } from 'node:path';
import { root, StepError } from '../workspace/process.mjs';
import { createWorker, noAnswer } from './worker.mjs';

/** @typedef {ReturnType<typeof import('./mutants.mjs').mutantsOf>[number] & { id: number; file: string; text: string }} Site */
/** @typedef {'caught' | 'timed out' | 'survived' | 'not reached'} Verdict */
/** @typedef {ReturnType<typeof createWorker>} Worker */

/** Each line has a key, a tab and a verdict. A survivor has a line for each test file, with that file's text in the key. */
const journal = join(root, 'mutants.log');

/** @param {readonly unknown[]} parts */
const keyOf = (...parts) => createHash('sha256').update(JSON.stringify(parts)).digest('base64url').slice(0, 16);

/** Runs all short tests without a fault, to see which faults each reaches. @param {Worker} worker @param {string} home */
const measureReach = async (worker, home) => {
  const paths = readdirSync(join(home, 'src'), { recursive: true }).map((path) => `src/${path}`);
  const read = (/** @type {string} */ path) => readFileSync(join(home, path), 'utf8');
  const helpers = paths.filter((path) => /\/testing\/.*\.ts$|\.test\.\w+\.ts$/.test(path));
  const files = [];
  for (const file of paths.filter((path) => /(?<!\.ci|\.long)\.test\.ts$/.test(path))) {
    const [reply, text] = [await worker.run({ file }), read(file)];
    if (reply.failure !== undefined) throw new StepError(`${file} fails without a fault: ${reply.failure}`);
    const key = keyOf(text, helpers.filter((path) => text.includes(`/${basename(path, '.ts')}.`)).map(read));
    const tests = reply.tests.map((test) => ({ ...test, reached: new Set([...test.reached, ...reply.reached]) }));
    // What a second import doesn't reach again runs only once in a process.
    const again = await worker.run({ file, tests: {} });
    files.push({ file, key, tests, runOnce: reply.reached.filter((id) => !again.reached.includes(id)) });
  }
  return files;
};

/**
 * @param {string} copy @param {string} directory @param {readonly Site[]} sites
 * @param {(site: Site, verdict: Verdict) => void} onVerdict
 */
export const sweep = async (copy, directory, sites, onVerdict) => {
  const first = createWorker(copy, directory);
  const files = await measureReach(first, join(copy, directory)).finally(first.stop);
  const lines = readFileSync(journal, { encoding: 'utf8', flag: 'a+' }).split('\n');
  const known = new Map(lines.map((line) => /** @type {[string, Verdict]} */ (line.split('\t'))));

  /** `isAlone`: in a process of its own, with all tests. @type {(worker: Worker, site: Site, isAlone: boolean) => Promise<Verdict>} */
  const judge = async (worker, site, isAlone) => {
    const siteKey = keyOf(directory, site.text, site.edits);
    const runs = files.flatMap(({ file, key, tests }) => {
      const reaching = tests.filter(({ reached }) => isAlone || reached.has(site.id));
      const times = Object.fromEntries(reaching.map(({ id, ms }) => [id, ms]));
      const ms = reaching.reduce((sum, test) => sum + test.ms, 0);
      return reaching.length === 0 ? [] : { file, key: keyOf(siteKey, key, isAlone), ms, tests: times };
    });
    if (runs.length === 0) return 'not reached';
    const untried = runs.filter(({ key }) => !known.has(key)).sort((one, other) => one.ms - other.ms);
    for (const { file, key, tests } of known.has(siteKey) ? [] : untried) {
      const { failure, tests: ran } = await worker.run({ file, tests, fault: site.id });
      const verdict = failure === undefined ? 'survived' : failure === noAnswer ? 'timed out' : 'caught';
      if (verdict === 'caught' && !isAlone) {
        // The test must pass without the fault. Otherwise, this or an earlier fault has damaged a module's state.
        const { id = '', ms = 0 } = ran.at(-1) ?? {};
        const control = await worker.run({ file, tests: { [id]: tests[id] ?? ms }, fault: -1 });
        if (control.failure !== undefined) return judgeAlone(worker, site);
      }
      appendFileSync(journal, `${verdict === 'survived' ? key : siteKey}\t${verdict}\n`);
      if (verdict !== 'survived') return verdict;
    }
    return known.get(siteKey) ?? 'survived';
  };

  /** @type {(worker: Worker, site: Site) => Promise<Verdict>} */
  const judgeAlone = (worker, site) => worker.stop().then(() => judge(worker, site, true).finally(worker.stop));

  const queue = sites.values();
  const work = async (/** @type {Worker} */ worker) => {
    for (const site of queue) {
      const verdict = await judge(worker, site, false);
      const runsOnImport = files.some(({ runOnce }) => runOnce.includes(site.id));
      onVerdict(site, verdict === 'survived' && runsOnImport ? await judgeAlone(worker, site) : verdict);
    }
  };
  const workers = Array.from({ length: availableParallelism() }, () => createWorker(copy, directory));
  await Promise.all(workers.map((worker) => work(worker).finally(worker.stop)));
};
