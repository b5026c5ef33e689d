import { resolve } from 'node:path';
import { preset } from '../../tooling/bundling/tsup.ts';
import { checkedSchemas } from '../../tooling/client-bundle/check-schemas.ts';
import { fewChunks, smallSchemas } from '../../tooling/client-bundle/plugins.ts';

const root = resolve('../..');

// Node's loader takes longer for many files than for their code, so the bundle contains what the client uses of core,
// protocol and zod. `@lic/interfaces` stays outside, so that a product has one class `LicError`.
export default {
  ...preset({
    entry: {
      index: 'src/index.ts',
      node: 'src/node.ts',
      internal: 'src/internal.ts',
      // Only Node loads the ledger lazily: a page's bundler would write further files for it.
      'standalone/lazy-open-license': 'src/standalone/lazy-open-license.ts',
      'standalone/open-license': 'src/standalone/open-license.ts',
      'tracing/node': 'src/tracing/node.ts',
      'tracing/web': 'src/tracing/web.ts',
      'crypto/node': '../core/src/crypto/node.ts',
      'crypto/web': '../core/src/crypto/web.ts',
    },
    platform: 'neutral',
    noExternal: [
      /^@lic\/((core|protocol)(\/internal(\/ledger)?)?|runtime\/internal\/(async|collections|durations|input|text))$/,
      /^zod/,
      /^#compile$/,
    ],
  }),
  esbuildPlugins: [smallSchemas(root), fewChunks, checkedSchemas(root)],
};
