// The schemas are type-checked against all of zod, so the compiler can't tell that `small-zod.mjs` lacks something.
import assert from 'node:assert';
import { join } from 'node:path';
import { build, type Plugin } from 'esbuild';
import { smallSchemas } from './plugins.ts';

/**
 * Lists the methods that only the whole zod has; in the bundle, `zod` is the small one. Without types, a call of a method
 * that has a namesake can be judged only by running it.
 */
const probe = `
  import * as small from 'zod';
  import * as z from 'zod/v4';
  const namesOf = (value) => value ? [...Object.getOwnPropertyNames(value), ...namesOf(Object.getPrototypeOf(value))] : [];
  const namesakes = [String, Array, Promise, TextEncoder, TextDecoder].map(({ prototype }) => prototype);
  const known = [small.string(), small.iso, ...namesakes].flatMap(namesOf);
  const whole = [z.string(), z.number(), z.array(z.string()), z.object({}), z.enum(['one'])].flatMap(namesOf);
  export default whole.filter((name) => !known.includes(name));`;

/** Loads the bundle, which builds the schemas at the top level of its modules. Resolves to the list of {@link probe}. */
async function load(code: string): Promise<ReadonlySet<unknown>> {
  const loaded: unknown = await import(`data:text/javascript;base64,${Buffer.from(code).toString('base64')}`);
  assert(typeof loaded === 'object' && loaded !== null && 'default' in loaded && Array.isArray(loaded.default));
  return new Set<unknown>(loaded.default);
}

/** Finds what is missing in code that may not have run yet, such as a function that returns a schema. */
function missingIn(code: string, missingMethods: ReadonlySet<unknown>): readonly string[] {
  return code.split('\n').filter(
    (line) =>
      // esbuild replaces a missing export with `void 0`.
      /\(void 0\)[(.]|instanceof void 0/.test(line) ||
      [...line.matchAll(/(?<!\.)\.(\w+)\(/g)].some(([, method]) => missingMethods.has(method)),
  );
}

/**
 * Bundles the modules with the small zod, and throws if the code that remains uses something that it lacks. Schemas that
 * only servers use are dropped from the bundle, and may use all of zod.
 */
export async function checkSchemas(root: string, modules: readonly string[]): Promise<void> {
  const lines = modules.map((path, index) => `export * as module${index} from ${JSON.stringify(path)};`);
  const { outputFiles, metafile } = await build({
    stdin: { contents: [...lines, probe].join('\n'), resolveDir: join(root, 'tooling') },
    absWorkingDir: root,
    platform: 'neutral',
    target: 'es2022',
    mainFields: ['module', 'main'],
    external: ['node:*'],
    bundle: true,
    write: false,
    metafile: true,
    logLevel: 'silent',
    plugins: [smallSchemas(root)],
  });
  const code = outputFiles[0]?.text ?? '';
  const refusal = (reason: string): Error =>
    new Error(`The client uses a part of zod that tooling/client-bundle/small-zod.mjs lacks:\n${reason}`);
  const missingMethods = await load(code).catch((error: unknown) => {
    throw refusal(String(error));
  });
  // esbuild begins the code of each module with a comment that has its path.
  const missing = code.split(/^\/\/ /m).flatMap((section) => {
    const [path = ''] = section.split('\n', 1);
    const importsZod = metafile.inputs[path]?.imports.some(({ original }) => original === 'zod');
    return importsZod ? missingIn(section, missingMethods).map((line) => `${path}: ${line.trim()}`) : [];
  });
  if (missing.length > 0) throw refusal(missing.join('\n'));
}

/** Fails the client's build if {@link checkSchemas} does. */
export const checkedSchemas = (root: string): Plugin => ({
  name: 'checked schemas',
  setup({ onStart }) {
    onStart(() =>
      checkSchemas(
        root,
        ['index', 'node', 'standalone/open-license'].map((name) => join(root, `packages/client/src/${name}.ts`)),
      ),
    );
  },
});
