import { delimiter, dirname } from 'node:path';
import { execFile } from './children.ts';

/**
 * The environment without the variables that npm, vitest and this repository have added. Settings of the package
 * registry and the cache's directory stay.
 */
const env = {
  ...Object.fromEntries(
    Object.entries(process.env).filter(
      ([name]) =>
        !/^(LIC_(?!CACHE$)|VITEST|INIT_CWD|NODE_(PATH|ENV)|npm_(?!config)|npm_config_(local_prefix|user_agent))/.test(
          name,
        ),
    ),
  ),
  PATH: process.env.PATH?.split(delimiter)
    .filter((directory) => !directory.includes('node_modules') || directory === dirname(process.execPath))
    .join(delimiter),
  NO_COLOR: '1',
};

/** Runs a program, and resolves to its standard output. Rejects with all of its output if it fails. */
export function outputOf([program = '', ...args]: readonly string[], cwd?: string): Promise<string> {
  return new Promise((resolve, reject) => {
    execFile(program, args, { cwd, env, maxBuffer: 2 ** 26 }, (error, stdout) => {
      if (error === null) resolve(stdout);
      else reject(new Error(`${error.message}\n${stdout}`));
    }).stdin?.end();
  });
}

/** Runs a script in a directory. It runs with low priority, so that the servers of other tests get the CPUs. */
export const sh = (script: string, cwd: string): Promise<string> => outputOf(['nice', 'bash', '-ec', script], cwd);
