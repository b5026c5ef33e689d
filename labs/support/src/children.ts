// Waits for child processes, each with a time limit. A lab has no other limit, and the timeout of a test can neither
// interrupt a synchronous call nor end a child.
import * as node from 'node:child_process';
import { once } from 'node:events';
import { promisify } from 'node:util';

/** For a line, a message, or the exit after a signal. It is enough on a busy machine. */
const reactionMsMax = 60_000;
/** For a synchronous call. */
const blockedMsMax = 300_000;
/** For a whole program, which may be a build or an installation. */
export const programMsMax = 1_800_000;

/** Waits for something that a child should do. If that takes too long, kills the child and throws. */
export async function fromChild<Value>(
  child: node.ChildProcess,
  what: string,
  awaited: Promise<Value>,
  boundMs = reactionMsMax,
): Promise<Value> {
  let timer: NodeJS.Timeout | undefined;
  const late = new Promise<never>((_, reject) => {
    timer = setTimeout(() => {
      child.kill('SIGKILL');
      reject(new Error(`timed out after ${boundMs} ms waiting for ${what} of: ${child.spawnargs.join(' ')}`));
    }, boundMs);
  });
  try {
    return await Promise.race([awaited, late]);
  } finally {
    clearTimeout(timer);
  }
}

/** Waits as {@link fromChild} does for a child that may have exited already. Null if a signal ended it. */
export async function exitCodeOf(child: node.ChildProcess, boundMs?: number): Promise<number | null> {
  if (child.exitCode === null && child.signalCode === null)
    await fromChild(child, 'the exit', once(child, 'exit'), boundMs);
  return child.exitCode;
}

/** Gives a default `timeout` to a function of the form `(file, args?, options?, callback?)`, and keeps its overloads. */
function withTimeout<Run extends (...args: never[]) => unknown>(run: Run, timeout: number): Run {
  return new Proxy(run, {
    apply(target, _, [file, ...rest]: readonly unknown[]) {
      const options = rest.find((one) => typeof one === 'object' && !Array.isArray(one));
      const limited = Object.assign({ timeout, killSignal: 'SIGKILL' }, options);
      const callbacks = rest.filter((one) => typeof one === 'function');
      return Reflect.apply(target, undefined, [file, rest.find(Array.isArray) ?? [], limited, ...callbacks]);
    },
  });
}

/** Node's function, with a default `timeout`. */
export const spawnSync: typeof node.spawnSync = withTimeout(node.spawnSync, blockedMsMax);
/** Node's function, with a default `timeout`. */
export const execFileSync: typeof node.execFileSync = withTimeout(node.execFileSync, blockedMsMax);
/** Node's function, with a default `timeout`. `promisify` would drop the default, so use {@link execFileAsync}. */
export const execFile: typeof node.execFile = withTimeout(node.execFile, programMsMax);
/** {@link execFile} with a promise. */
export const execFileAsync: typeof node.execFile.__promisify__ = withTimeout(promisify(node.execFile), programMsMax);
