// esbuild plug-ins with which the client's bundle contains what it uses of core, protocol and zod, and little else.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Plugin } from 'esbuild';

/** Bundles core and protocol from their sources, with a smaller zod and without its compiler. */
export const smallSchemas = (root: string): Plugin => ({
  name: 'small schemas',
  setup(build) {
    build.initialOptions.conditions = ['@lic/source'];
    build.onResolve({ filter: /^zod$/ }, () => ({ path: join(root, 'tooling/client-bundle/small-zod.mjs') }));
    build.onResolve({ filter: /^#compile$/ }, () => ({ path: join(root, 'packages/protocol/src/compile/web.ts') }));
  },
});

/**
 * Lets `@lic/client/internal`, and the modules that `@lic/client/node` loads on demand, import that whole entry. esbuild
 * writes a chunk for each set of entries that reaches a module, so each of them would otherwise split the code that
 * every product loads.
 */
export const fewChunks: Plugin = {
  name: 'few chunks',
  setup(build) {
    const onDemand =
      /node[\\/](order[\\/]source-order|sources[\\/]((local|check)-licenses|install)|activation[\\/](activations|post))\.ts$/;
    const importing = (filter: RegExp, entry: string): void =>
      build.onLoad({ filter }, ({ path }) => ({
        contents: `${readFileSync(path, 'utf8')}export {} from '${entry}';`,
        loader: 'ts',
      }));
    importing(onDemand, '../../node.ts');
    importing(/client[\\/]src[\\/]internal\.ts$/, './node.ts');
  },
};
