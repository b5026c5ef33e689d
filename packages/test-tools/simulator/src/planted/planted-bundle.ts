import { existsSync, readFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import type { Plugin } from 'esbuild';
import type { PlantedBug, SourcePatch } from './planted-bug.ts';

/** The repository's root, above the directory that this runs from. */
export const repositoryRoot = findRoot(import.meta.dirname);

/** Applies a patch to a source. Throws unless it matches exactly once. */
export function patched(source: string, { file, find, replace }: SourcePatch): string {
  const places = source.split(find).length - 1;
  if (places !== 1) throw new Error(`${file} has the planted bug's place ${places} times instead of once: ${find}`);
  return source.replace(find, () => replace);
}

/**
 * Bundles a program from the sources, with a bug in them, into one file that Node runs. Returns its path.
 *
 * @param program The entry point, from the repository's root. Default: the simulator.
 */
export async function bundleWith(
  bug: PlantedBug,
  directory: string,
  program = 'packages/test-tools/simulator/src/main.ts',
): Promise<string> {
  const outfile = join(directory, `${bug.name}.mjs`);
  // Imported on demand, because a bundle runs where esbuild is missing.
  const { build } = await import('esbuild');
  await build({
    entryPoints: [join(repositoryRoot, program)],
    outfile,
    bundle: true,
    platform: 'node',
    target: 'node20',
    format: 'esm',
    conditions: ['@lic/source'],
    external: ['esbuild'],
    banner: { js: "import { createRequire } from 'node:module'; const require = createRequire(import.meta.url);" },
    logLevel: 'error',
    plugins: [plant(bug, program)],
  });
  return outfile;
}

function plant(bug: PlantedBug, program: string): Plugin {
  const applied = new Set<SourcePatch>();
  return {
    name: 'planted bug',
    setup(builder) {
      builder.onLoad({ filter: /\.ts$/ }, ({ path }) => {
        const patches = bug.patches.filter(({ file }) => relative(repositoryRoot, path) === file);
        if (patches.length === 0) return undefined;
        for (const patch of patches) applied.add(patch);
        return { contents: patches.reduce(patched, readFileSync(path, 'utf8')), loader: 'ts' };
      });
      builder.onEnd(() => {
        for (const patch of bug.patches)
          if (!applied.has(patch))
            throw new Error(`${patch.file} is not part of ${program}: ${bug.name} was not planted`);
      });
    },
  };
}

function findRoot(from: string): string {
  let directory = from;
  while (!existsSync(join(directory, 'pnpm-workspace.yaml'))) {
    const parent = dirname(directory);
    if (parent === directory) throw new Error(`No repository above ${from}: planted bugs need the sources.`);
    directory = parent;
  }
  return directory;
}
