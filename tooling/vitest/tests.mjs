import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { attach } from '../workspace/process.mjs';
import { shortRunFlags } from './v8-flags.mjs';

/** @typedef {import('./outcome-reporter.ts').Outcome} Outcome */
/** @typedef {import('./outcome-reporter.ts').Failure} Failure */

/** Whether every program that tests need must be installed. */
export const isCi = process.env.LIC_CI === '1';

/**
 * Turns invalid skips into failures. A skip must give its reason. In CI (LIC_CI) every program is installed, so a skip
 * for a missing one is a failure too.
 *
 * @param {Outcome} outcome
 * @param {{ ci: boolean; filtered: boolean }} run `filtered`: only some tests were selected, so the others are skipped
 * without a reason.
 * @returns {Outcome}
 */
export const failInvalidSkips = ({ passed, failed, skipped }, { ci, filtered }) => {
  const isWrong = (/** @type {string} */ reason) => (reason === '' && !filtered) || (ci && reason.startsWith('needs '));
  const wrong = skipped.filter(({ reason }) => isWrong(reason));
  return {
    passed,
    failed: [
      ...failed,
      ...wrong.map(({ name, reason }) => ({ name: `${name} (skipped: ${reason || 'gives no reason'})`, message: '' })),
    ],
    skipped: skipped.filter(({ reason }) => !isWrong(reason)),
  };
};

/**
 * Runs vitest and returns its outcome.
 *
 * @param {readonly string[]} args For vitest: filters and options.
 * @param {{ node?: string; env?: Record<string, string> }} [on] The Node binary, and additional environment variables.
 * @returns {Promise<Outcome>}
 */
export const runVitest = async (args, { node = process.execPath, env = {} } = {}) => {
  const directory = mkdtempSync(join(tmpdir(), 'lic-tests-'));
  const file = join(directory, 'outcome.json');
  const reporters = ['default', './tooling/vitest/time-reporter.ts', './tooling/vitest/outcome-reporter.ts'].map(
    (reporter) => `--reporter=${reporter}`,
  );
  try {
    const code = await attach(
      node,
      [...shortRunFlags, 'node_modules/vitest/vitest.mjs', 'run', ...reporters, ...args],
      {
        LIC_OUTCOME: file,
        ...env,
      },
    );
    const filtered = args.some((arg) => /^(-t|--test-?name-?pattern)|:\d+$/i.test(arg));
    const outcome = failInvalidSkips(JSON.parse(readFileSync(file, 'utf8')), { ci: isCi, filtered });
    // Vitest can fail although no test did.
    return code !== 0 && outcome.failed.length === 0
      ? { ...outcome, failed: [{ name: `vitest exited with ${code}`, message: '' }] }
      : outcome;
  } catch (error) {
    return { passed: 0, failed: [{ name: 'the tests did not finish', message: String(error) }], skipped: [] };
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
};

/** Only the end of a failure's message is printed, because a program's output ends with the reason. */
const messageLinesMax = 40;
const lineCharactersMax = 400;
/** If more tests fail, most have the same cause. */
const messagesMax = 20;

/** @param {Failure} failure */
const explain = ({ name, message }) => {
  const lines = message.trimEnd().split('\n');
  const left = lines.length - messageLinesMax;
  return [
    `\nFAILED ${name}`,
    ...(left > 0 ? [`  (${left} lines before these are in the output of the test)`] : []),
    ...lines.slice(-messageLinesMax).map((line) => `  ${line.slice(0, lineCharactersMax)}`),
  ].join('\n');
};

/**
 * The summary of a run: skipped tests with their reasons, the counts, the failed tests and their messages. It is
 * printed last, so that the end of a log explains a failure.
 *
 * @param {string} name The command.
 * @param {Outcome} outcome
 */
export const summary = (name, { passed, failed, skipped }) =>
  [
    ...skipped.filter(({ reason }) => reason !== '').map((test) => `skipped: ${test.name}: ${test.reason}`),
    `${name}: ${failed.length === 0 && passed > 0 ? 'ok' : 'FAILED'}, ${passed} passed, ${failed.length} failed, ${skipped.length} skipped`,
    ...failed.map((test) => `  FAILED ${test.name}`),
    ...failed
      .filter(({ message }) => message !== '')
      .slice(0, messagesMax)
      .map(explain),
  ].join('\n');
