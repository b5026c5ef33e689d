import { cp } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { builtOnce } from './built-once.ts';
import { inRepository } from './repository.ts';
import { outputOf } from './shell.ts';

const sources = ['clients/python/lic_client', 'clients/python/examples/hold.py'];

/** Copies a file or a directory without its bytecode, which other tests may be writing at this moment. */
export function copyPythonSources(from: string, to: string): Promise<void> {
  return cp(from, to, { recursive: true, filter: (path) => basename(path) !== '__pycache__' });
}

/** A directory with `hold.py` and the Python client, compiled to bytecode as pip leaves it. */
export function builtPython(): Promise<string> {
  return builtOnce('python', sources, async (directory) => {
    for (const path of sources) await copyPythonSources(inRepository(path), join(directory, basename(path)));
    await outputOf(['python3', '-m', 'compileall', '-q', '.'], directory);
  });
}

/** The path of Python itself. `python3` may be a version manager's script, which costs more CPU time than a seat. */
export async function pythonInterpreter(): Promise<string> {
  return (await outputOf(['python3', '-c', 'import sys; print(sys.executable)'])).trim();
}
