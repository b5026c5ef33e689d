import type { Options } from 'tsup';

/**
 * The bundler's options for every package. It writes JavaScript only; declarations come from one `tsc -b` at the root.
 *
 * Nothing is cleaned, since a removed declaration would leave `tsc -b` believing that it is up to date; `npm run clean`
 * removes both. Subpath imports (`#crypto`) stay imports, so that the consumer's conditions choose between them.
 */
export const preset = (options: Pick<Options, 'entry' | 'platform' | 'noExternal' | 'minify'> = {}): Options => ({
  entry: ['src/index.ts'],
  platform: 'node',
  format: 'esm',
  target: 'es2022',
  sourcemap: true,
  dts: false,
  clean: false,
  silent: true,
  removeNodeProtocol: false,
  // Bundlers don't work when they are bundled themselves.
  external: [/^node:/, /^#/, 'esbuild'],
  ...options,
});

/** A plug-in, because `bundle-packages.mjs` overrides the option `esbuildOptions`. */
const fromSources: NonNullable<Options['plugins']>[number] = {
  name: 'from sources',
  esbuildOptions(options) {
    options.conditions = ['@lic/source', 'module'];
  },
};

/**
 * The options for the programs of a lab or the simulator. Those packages, and the test support of the others, are
 * exported only as sources, so they are bundled.
 */
export const labPreset = (entry: Record<string, string>): Options => ({
  ...preset({
    entry,
    noExternal: [/^@lic\/(simulator|bench|fault-lab|[\w-]+\/src)\b/, /^@lic\/.+\/internal\/testing$/],
  }),
  external: [/^node:/, /^@lic\//, 'esbuild'],
  plugins: [fromSources],
});
