import { mkdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { execFileSync } from '@lic/support/children';
import ts from 'typescript';
import { writeJson } from '../release/files.mjs';
import { manifestOf, publishedDirectories, type Target } from '../workspace/packages.mjs';
import { root } from '../workspace/process.mjs';
import { BreakingChanges } from './breaking-changes.ts';
import { documentedNames } from './documented-names.ts';

/** The source file that an entry of `exports` leads to on a platform, if there is one. */
function sourceOf(target: Target, platform: string): string | undefined {
  if (typeof target === 'string') return /(?<!\.d)\.ts$/.test(target) ? target : undefined;
  const match = Object.entries(target).find(([condition]) => ['@lic/source', platform, 'default'].includes(condition));
  return match && sourceOf(match[1], platform);
}

const isInternal = (subpath: string): boolean => /^\.\/internal(\/|$)/.test(subpath);

/**
 * The source file of each public entry point of a checkout, by a name such as `@lic/sockets/node (node)`.
 * `@lic/NAME/internal` and the entry points below it are not public.
 */
export function entryPointsOf(tree: string): ReadonlyMap<string, string> {
  const entries = new Map<string, string>();
  for (const directory of publishedDirectories(tree)) {
    const { name, exports = {} } = manifestOf(directory);
    for (const [subpath, target] of Object.entries(exports).filter(([path]) => !isInternal(path)))
      for (const platform of ['node', 'browser']) {
        const source = sourceOf(target, platform);
        if (source !== undefined) entries.set(`${name}${subpath.slice(1)} (${platform})`, join(directory, source));
      }
  }
  return entries;
}

/** The import path in a key of {@link entryPointsOf}. */
export const entryOf = (entryOnPlatform: string): string => entryOnPlatform.replace(/ .*/, '');

/**
 * Writes the packages and user docs of a commit below an empty directory, and returns their root. They import each other, and the
 * installed version of every third-party package.
 */
export function checkOut(commit: string, directory: string): string {
  const tree = join(directory, 'tree');
  mkdirSync(join(tree, 'node_modules/@lic'), { recursive: true });
  const archive = join(directory, 'tree.tar');
  execFileSync('git', ['archive', '--output', archive, commit, 'packages', 'apps', 'docs', 'examples'], { cwd: root });
  execFileSync('tar', ['-xf', archive, '-C', tree]);
  symlinkSync(join(root, 'node_modules/.pnpm/node_modules'), join(directory, 'node_modules'), 'junction');
  for (const path of publishedDirectories(tree)) {
    const manifest = manifestOf(path);
    // TypeScript loads only one of two packages with the same name and version, which would hide their differences.
    writeJson(join(path, 'package.json'), { ...manifest, version: `${manifest.version}-${commit}` });
    symlinkSync(path, join(tree, 'node_modules', manifest.name), 'junction');
  }
  return tree;
}

/** The changes from one checkout's entry points to another's that break a program which follows its docs, sorted. */
export function breakingChanges(oldTree: string, newTree: string): readonly string[] {
  const [olds, nows] = [entryPointsOf(oldTree), entryPointsOf(newTree)];
  const base = ts.readConfigFile(join(root, 'tooling/typescript/tsconfig.base.json'), (path) => ts.sys.readFile(path));
  const { options } = ts.parseJsonConfigFileContent(base.config, ts.sys, root);
  const typeRoots = [join(root, 'node_modules/@types')];
  const changes = new BreakingChanges(
    ts.createProgram([...olds.values(), ...nows.values()], { ...options, typeRoots }),
  );
  const documented = documentedNames(oldTree);
  const missing = [...olds.keys()]
    .filter((entry) => !nows.has(entry) && documented.hasEntry(entryOf(entry)))
    .map((entry) => `${entryOf(entry)} is missing`);
  const kept = [...olds].flatMap(([entry, oldPath]) => {
    const name = entryOf(entry);
    const newPath = nows.get(entry);
    const isDocumented = (exported: string): boolean => documented.hasExport(name, exported);
    return newPath === undefined ? [] : { name, oldPath, newPath, isDocumented };
  });
  return [...new Set([...missing, ...changes.of(kept)])].sort();
}
