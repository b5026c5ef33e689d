import { join } from 'node:path';
import { builtOnce } from '@lic/support/built-once';
import { buildJavaProgram } from '@lic/support/java-build';
import { pythonInterpreter } from '@lic/support/python-build';
import { inRepository } from '@lic/support/repository';
import { outputOf } from '@lic/support/shell';

const directory = 'labs/bench/bare';

async function buildC(): Promise<readonly string[]> {
  const source = `${directory}/handshake.c`;
  const options = ['-O2', '-Wall', '-Wextra', '-Werror', '-lssl', '-lcrypto'];
  const built = await builtOnce('bare-c', [source], (out) =>
    outputOf(['cc', inRepository(source), '-o', 'handshake', ...options], out),
  );
  return [join(built, 'handshake')];
}

/**
 * For each language with a client of its own: the command line of a program that makes one TLS handshake with the
 * port of 127.0.0.1 in its last argument.
 */
export const barePrograms: Readonly<Record<string, () => Promise<readonly string[]>>> = {
  JavaScript: async () => [process.execPath, inRepository(`${directory}/handshake.mjs`)],
  Python: async () => [await pythonInterpreter(), inRepository(`${directory}/handshake.py`)],
  C: buildC,
  Java: () => buildJavaProgram(`${directory}/Handshake.java`),
};
