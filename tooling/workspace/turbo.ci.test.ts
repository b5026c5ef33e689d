import { cpSync, readFileSync, symlinkSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { dirname, join } from 'node:path/posix';
import { execFileSync } from '@lic/support/children';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { describe, expect, test } from 'vitest';
import { write, writeJson } from '../release/files.mjs';
import { root } from './process.mjs';
import { sourceFiles } from './source-files.mjs';

/** A task in the output of `turbo run --dry=json`. */
interface Task {
  readonly taskId: string;
  readonly task: string;
  readonly package: string;
  readonly directory: string;
  /** The files that the task's hash covers, relative to its directory. */
  readonly inputs: Readonly<Record<string, string>>;
  readonly dependencies: readonly string[];
  readonly resolvedTaskDefinition: { readonly cache: boolean };
}

const run = (command: string, ...args: string[]): string =>
  execFileSync(command, args, {
    cwd: root,
    env: { ...process.env, TURBO_TELEMETRY_DISABLED: '1' },
    encoding: 'utf8',
    stdio: 'pipe',
    maxBuffer: 2 ** 26,
  });

const turnsCacheOn = (path: string): boolean => /"cache":\s*true/.test(readFileSync(join(root, path), 'utf8'));
// Hashing the inputs of all packages would take several times as long.
const filters = sourceFiles(/\/turbo\.json$/)
  .filter(turnsCacheOn)
  .map((path) => `--filter=./${dirname(path)}`);
const plan = run(join(root, 'node_modules/.bin/turbo'), 'run', 'test', '--dry=json', ...filters);
const { tasks } = JSON.parse(plan) as { readonly tasks: readonly Task[] };
const cached = tasks.filter(({ task, resolvedTaskDefinition }) => task === 'test' && resolvedTaskDefinition.cache);
const files = sourceFiles();

/** A task, and all tasks whose hashes are a part of its hash. */
function hashedWith(task: Task): readonly Task[] {
  const found = new Set([task]);
  for (const { dependencies } of found)
    for (const other of tasks) if (dependencies.includes(other.taskId)) found.add(other);
  return [...found];
}

test('tests are cached only where a package asks for it', () => {
  expect(readFileSync(join(root, 'turbo.json'), 'utf8')).toMatch(/"test": \{\s*"cache": false/);
  expect(turnsCacheOn('turbo.json')).toBe(false);
});

test('the tests of the pure packages are cached', () => {
  expect(cached.map((task) => task.package)).toEqual(expect.arrayContaining(['@lic/core', '@lic/server-app']));
});

describe.each(cached)('the cached tests of $package', (task) => {
  const hashed = hashedWith(task);
  const sources = files
    .filter((path) => path.startsWith(`${task.directory}/src/`) && /\.tsx?$/.test(path))
    .map((path) => ({ path, text: readFileSync(join(root, path), 'utf8') }));
  /** The first group of each match in the package's sources. */
  const matches = (pattern: RegExp) =>
    sources.flatMap(({ path, text }) => [...text.matchAll(pattern)].map(([, found = '']) => ({ path, found })));

  test('start no program and open no socket', () => {
    expect(
      matches(/^import (?!type|\{(?: isIP\w*,?)+ \})[^;]*'(node:(?:child_process|net|tls|https?|dgram)|ws)';/gm),
    ).toEqual([]);
  });

  test('import only packages that their hash covers', () => {
    const imported = matches(/^(?:import|export|\}) .*'(@lic\/[\w-]+).*';$/gm);
    expect(imported.filter(({ found }) => !hashed.some((other) => other.package === found))).toEqual([]);
  });

  test('name only files that their hash covers', () => {
    const covered = new Set(hashed.flatMap((one) => Object.keys(one.inputs).map((path) => join(one.directory, path))));
    const named = matches(/['`](\.\.[^'`$\n]*)/g).map(({ path, found }) => join(dirname(path), found));
    const outside = [...new Set([...named, 'vitest.config.ts'])].filter(
      (path) => !path.startsWith(`${task.directory}/`),
    );
    const read = files.filter((file) => outside.some((path) => file.startsWith(path.replace(/^\.\/?$/, ''))));
    expect(read.filter((file) => !covered.has(file))).toEqual([]);
  });
});

/**
 * A package's script. A build waits for the other package's build to start, so serial builds time out. A test lasts long
 * enough to overlap with one that is started beside it.
 */
const sampleTask = `
  import { appendFileSync, readFileSync } from 'node:fs';
  import { setTimeout } from 'node:timers/promises';
  const task = process.argv[2];
  const log = '../../tasks.log';
  appendFileSync(log, task + ' starts\\n');
  while (readFileSync(log, 'utf8').match(/build starts/g).length < 2) await setTimeout(10);
  if (task === 'test') await setTimeout(500);
  appendFileSync(log, task + ' ends\\n');`;

test('`pnpm test:packages` builds in parallel, and then tests one package at a time', async ({ skip }) => {
  skip(availableParallelism() < 2, 'needs two CPUs');
  await using workspace = await TemporaryDirectory.make();
  const tools = sourceFiles(/^tooling\/((workspace\/)?[\w-]+\.mjs|package\.json)$/);
  for (const path of ['package.json', 'pnpm-workspace.yaml', 'turbo.json', '.gitignore', ...tools])
    cpSync(join(root, path), workspace.at(path));
  for (const path of ['node_modules', 'tooling/node_modules']) symlinkSync(join(root, path), workspace.at(path));
  for (const name of ['one', 'two']) {
    const scripts = { build: 'node task.mjs build', test: 'node task.mjs test' };
    writeJson(workspace.at('packages', name, 'package.json'), { name, scripts });
    write(workspace.at('packages', name, 'task.mjs'), sampleTask);
  }

  run(process.execPath, workspace.at('tooling/run.mjs'), 'test:packages', '--filter=./packages/*');
  expect(readFileSync(workspace.at('tasks.log'), 'utf8').trim().split('\n')).toEqual([
    ...['build starts', 'build starts', 'build ends', 'build ends'],
    ...['test starts', 'test ends', 'test starts', 'test ends'],
  ]);
});
