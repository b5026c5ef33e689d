import { constants, getPriority, setPriority } from 'node:os';
import { delimiter, join } from 'node:path';
import { fileURLToPath } from 'node:url';
// On Windows the tools in node_modules/.bin are batch files, which Node's own `spawn` can't start.
import spawn from 'cross-spawn';

/** The repository's root directory. */
export const root = fileURLToPath(new URL('../../', import.meta.url));

const environment = {
  ...process.env,
  PATH: [join(root, 'node_modules/.bin'), process.env.PATH].join(delimiter),
  TURBO_TELEMETRY_DISABLED: '1',
  DO_NOT_TRACK: '1',
};

/** @type {Set<import('node:child_process').ChildProcess>} */
const children = new Set();
const stopping = new AbortController();

/**
 * Forwards signals to the child processes, which shut down cleanly; this process exits after them. Ctrl-C needs no
 * forwarding, because it goes to the whole process group.
 */
const forwardSignals = () => {
  if (process.listeners('SIGTERM').includes(onTerminate)) return;
  process.on('SIGTERM', onTerminate);
  process.on('SIGINT', onInterrupt);
  // npm forwards SIGTERM to a shell, which dies without passing it on.
  const parent = process.ppid;
  setInterval(() => {
    // Only once: a second signal would cut a graceful stop short.
    if (process.ppid !== parent && !stopping.signal.aborted) onTerminate();
  }, 500).unref();
};

const onInterrupt = () => stopping.abort();

const onTerminate = () => {
  stopping.abort();
  for (const child of children) child.kill('SIGTERM');
};

/** Aborted by Ctrl-C, SIGTERM or the parent's exit. After this call, those signals no longer end the process. */
export const stopSignal = () => {
  forwardSignals();
  return stopping.signal;
};

/**
 * Runs a command from the root. Resolves to its exit code, or null if it did not start or a signal ended it.
 *
 * @param {string} command
 * @param {readonly string[]} args
 * @param {import('node:child_process').SpawnOptions} options
 * @param {(chunk: Buffer) => void} [onOutput]
 * @returns {Promise<number | null>}
 */
const launch = (command, args, options, onOutput) =>
  new Promise((resolve) => {
    forwardSignals();
    const child = spawn(command, args, { cwd: root, ...options });
    children.add(child);
    if (onOutput !== undefined) {
      // Background commands get a low priority, so that the servers of concurrent tests answer in time.
      const niceness = Math.max(getPriority(), constants.priority.PRIORITY_BELOW_NORMAL);
      if (child.pid !== undefined) setPriority(child.pid, niceness);
      child.stdout?.on('data', onOutput);
      child.stderr?.on('data', onOutput);
    }
    child.on('error', (error) => {
      console.error(`${command}: ${error.message}`);
      children.delete(child);
      resolve(null);
    });
    child.on('close', (code) => {
      children.delete(child);
      resolve(code);
    });
  });

/**
 * Runs a command from the root and captures its output. After a stop signal, this process exits when the command does.
 *
 * @param {string} command
 * @param {readonly string[]} args
 * @param {Record<string, string>} [variables] Added to the environment.
 * @returns {Promise<{ ok: boolean; output: string; seconds: number }>}
 */
export const capture = async (command, args, variables = {}) => {
  const startedMs = performance.now();
  /** @type {Buffer[]} */
  const chunks = [];
  const env = { ...environment, ...variables, NO_COLOR: '1' };
  const code = await launch(command, args, { env, stdio: ['ignore', 'pipe', 'pipe'] }, (chunk) => chunks.push(chunk));
  if (stopping.signal.aborted) process.exit(1);
  const seconds = (performance.now() - startedMs) / 1000;
  return { ok: code === 0, output: Buffer.concat(chunks).toString(), seconds };
};

/**
 * Runs a command from the root in this terminal and resolves to its exit code.
 *
 * @param {string} command
 * @param {readonly string[]} args
 * @param {Record<string, string>} [env]
 * @returns {Promise<number>}
 */
export const attach = async (command, args, env = {}) =>
  (await launch(command, args, { env: { ...environment, ...env }, stdio: 'inherit' })) ?? 1;

/** A step of a command has failed. The message is printed without a stack trace. */
export class StepError extends Error {}

/**
 * Like {@link capture}, but resolves to the output, and throws it if the command fails.
 *
 * @param {string} command
 * @param {readonly string[]} args
 * @param {Record<string, string>} [variables]
 */
export const succeed = async (command, args, variables) => {
  const { ok, output } = await capture(command, args, variables);
  if (!ok) throw new StepError(`This failed: ${command} ${args.join(' ')}\n${output}`.trimEnd());
  return output;
};
