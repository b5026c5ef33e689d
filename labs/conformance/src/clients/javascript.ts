import { join } from 'node:path';
import { inRepository } from '@lic/support/repository';
import { build, type Plugin } from 'esbuild';
import type { ClientUnderTest } from './client-under-test.ts';

/**
 * The built `@lic/client`, as products get it, bundled with its driver into `directory`. With a list of plugins, which
 * may plant bugs, its sources are bundled instead.
 */
export function javascriptClient(directory: string, plugins?: Plugin[]): ClientUnderTest {
  return {
    id: 'javascript',
    name: 'JavaScript',
    missing: '',
    async build() {
      const outfile = join(directory, 'driver.mjs');
      await build({
        entryPoints: [inRepository('labs/conformance/src/clients/javascript-driver.ts')],
        outfile,
        bundle: true,
        platform: 'node',
        format: 'esm',
        target: 'node20',
        conditions: plugins === undefined ? ['module'] : ['@lic/source', 'module'],
        plugins: plugins ?? [],
        logLevel: 'silent',
      });
      return { argv: [process.execPath, outfile], directory };
    },
  };
}
