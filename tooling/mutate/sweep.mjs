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
    const reply = await worker.run({ file });
    if (reply.failure !== undefined) throw new StepError(`${file} fails without a fault: ${reply.failure}`);
    const text = read(file);
    const key = keyOf(text, helpers.filter((path) => text.includes(`/${basename(path, '.ts')}.`)).map(read));
    const tests = reply.tests.map((test) => ({ ...test, reached: new Set([...test.reached, ...reply.reached]) }));
    // What a second import doesn't reach again runs only once in a process.
    const again = await worker.run({ file, tests: {} });
    files.push({ file, key, tests, runOnce: reply.reached.filter((id) => !again.reached.includes(id)) });
  }
  return files;
};

/**
 * A failure or a timeout counts only if the same tests pass without the fault. In a shared process it must also happen
 * again, because an earlier fault may have damaged a module's state or left work running.
 *
 * @param {Worker} worker @param {Required<import('./worker.mjs').Request>} request @param {boolean} isAlone
 * @returns {Promise<Verdict | 'unconfirmed'>}
 */
export const tryFault = async (worker, request, isAlone) => {
  const { failure, tests: ran } = await worker.run(request);
  if (failure === undefined) return 'survived';
  if (isAlone) await worker.stop();
  const last = isAlone ? undefined : ran.at(-1);
  const retry = { ...request, tests: last ? { [last.id]: request.tests[last.id] ?? last.ms } : request.tests };
  const control = (await worker.run({ ...retry, fault: -1 })).failure;
  if (isAlone && control !== undefined) throw new StepError(`${request.file} fails without a fault: ${control}`);
  if (!isAlone && (control !== undefined || (await worker.run(retry)).failure === undefined)) return 'unconfirmed';
  return failure === noAnswer ? 'timed out' : 'caught';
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
      const verdict = await tryFault(worker, { file, tests, fault: site.id }, isAlone);
      if (verdict === 'unconfirmed') return judgeAlone(worker, site);
      appendFileSync(journal, `${verdict === 'survived' ? key : siteKey}\t${verdict}\n`);
      if (verdict !== 'survived') return verdict;
    }
    return known.get(siteKey) ?? 'survived';
  };

  /** @type {(worker: Worker, site: Site) => Promise<Verdict>} */
  const judgeAlone = (worker, site) => worker.stop().then(() => judge(worker, site, true).finally(worker.stop));

  const queue = [...sites];
  const work = async (/** @type {Worker} */ worker) => {
    for (let site = queue.shift(); site !== undefined; site = queue.shift()) {
      const verdict = await judge(worker, site, false);
      const runsOnImport = files.some(({ runOnce }) => runOnce.includes(site.id));
      onVerdict(site, verdict === 'survived' && runsOnImport ? await judgeAlone(worker, site) : verdict);
    }
  };
  const workers = Array.from({ length: availableParallelism() }, () => createWorker(copy, directory));
  const jobs = workers.map((worker) => work(worker).finally(worker.stop));
  // After an error, the other workers finish their faults first. Their tests would fail once the copy is removed.
  await Promise.all(jobs).catch(() => queue.splice(0));
  await Promise.allSettled(jobs).then(() => Promise.all(jobs));
};
