// The sources of the C client depend on each other in one direction (clients/c/README.md, How it is built).
import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { cSources, missingForC, releaseBuildOfC } from '@lic/support/c-build';
import { outputOf } from '@lic/support/shell';
import { beforeAll, describe, expect, it } from 'vitest';
import { titled } from './builds.ts';

/** The directories of `src`. A file may use its own directory and the later ones. */
const layers = [
  ...['api', 'borrow', 'order', 'seats', 'refresh', 'client', 'state'],
  ...['network', 'activation', 'local', 'logic', 'license', 'system', 'json', 'base'],
];

/** A source and its header count as one module, such as `logic/session`. */
interface Dependency {
  readonly from: string;
  readonly to: string;
  /** The header or the symbol. */
  readonly through: string;
}

const sources = join(cSources, 'src');
const moduleOf = (path: string): string => path.replace(/\.[ch](\.o)?$/, '');
const inWords = ({ from, to, through }: Dependency): string => `${from} uses ${to} (${through})`;

const filesIn = (directory: string, pattern: RegExp): readonly string[] =>
  readdirSync(directory, { recursive: true, encoding: 'utf8' }).filter((path) => pattern.test(path));

/** Also those of the files for other systems. `files_posix.c` implements `files.h`, and does not depend on it. */
function includes(): readonly Dependency[] {
  return filesIn(sources, /\.[ch]$/).flatMap((path) => {
    const from = moduleOf(path);
    const headers = readFileSync(join(sources, path), 'utf8').match(/(?<=^#include ")(?!lic\.h)[^"]+/gm) ?? [];
    return headers
      .map((header) => ({ from, to: moduleOf(header), through: header }))
      .filter(({ to }) => to !== from && to !== from.replace(/_(posix|windows)$/, ''));
  });
}

/** Finds what includes don't show: a function that is declared in one module, and defined in another. */
async function symbolUses(): Promise<readonly Dependency[]> {
  const directory = join(await releaseBuildOfC(), 'CMakeFiles/lic_objects.dir/src');
  const objects = filesIn(sources, /(?<!windows)\.c$/).map((path) => `${path}.o`);
  const symbols = async (which: string) => {
    const lines = await outputOf(['nm', '--portability', '--print-file-name', '-g', which, ...objects], directory);
    return [...lines.matchAll(/^(\S+): (\S+)/gm)].map(([, path, name]) => ({ module: moduleOf(path!), name: name! }));
  };
  const owners = new Map((await symbols('--defined-only')).map(({ module, name }) => [name, module]));
  return (await symbols('--undefined-only')).flatMap(({ module, name }) => {
    const to = owners.get(name);
    return to === undefined ? [] : [{ from: module, to, through: name }];
  });
}

/** Searches depth first, and describes the cycle that each back edge closes. */
function cyclesIn(dependencies: readonly Dependency[]): readonly string[] {
  const cycles: string[] = [];
  const visited = new Set<string>();
  const visit = (module: string, path: readonly Dependency[]): void => {
    const start = path.findIndex(({ from }) => from === module);
    if (start >= 0) cycles.push(path.slice(start).map(inWords).join(', '));
    if (visited.has(module)) return;
    visited.add(module);
    for (const next of dependencies.filter(({ from }) => from === module)) visit(next.to, [...path, next]);
  };
  for (const { from } of dependencies) visit(from, []);
  return cycles;
}

const missing = missingForC('nm');

describe.skipIf(missing !== '')(titled('the files of the C client', missing), () => {
  let dependencies: readonly Dependency[];
  beforeAll(async () => {
    dependencies = [...includes(), ...(await symbolUses())];
  });

  it('are read both as sources and as objects', () => {
    expect(dependencies).toContainEqual({ from: 'json/parse', to: 'json/json', through: 'json/json.h' });
    expect(dependencies).toContainEqual({ from: 'json/write', to: 'base/buffer', through: 'buffer_add_text' });
  });

  it('form no cycle', () => {
    expect(cyclesIn(dependencies)).toEqual([]);
  });

  it('use no directory above their own', () => {
    const depthOf = (module: string) => layers.indexOf(dirname(module));
    expect(dependencies.filter(({ from, to }) => depthOf(to) < depthOf(from)).map(inWords)).toEqual([]);
  });

  it('are all in a directory with a place in the order', () => {
    expect(new Set(filesIn(sources, /\.[ch]$/).map((path) => dirname(path)))).toEqual(new Set(layers));
  });
});
