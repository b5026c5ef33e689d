// The schemas are type-checked against all of zod, so the compiler can't tell that `small-zod.mjs` lacks something.
import { createRequire } from 'node:module';
import { build, type Plugin } from 'esbuild';
import type * as Zod from 'zod';
import { narrowIndex, smallSchemas } from './plugins.ts';

// tsup bundles this file into the client's directory, from where an import would not find zod.
const z: typeof Zod = createRequire(import.meta.url)('zod');
const wholeSchemas = [z.string(), z.number(), z.array(z.string()), z.object({}), z.enum(['one'])];
/** Without types, a call of a method that these have too can be judged only by running it. */
const namesakes: readonly object[] = [
  String.prototype,
  Array.prototype,
  Promise.prototype,
  TextEncoder.prototype,
  TextDecoder.prototype,
  z.iso,
];

/** Loads the bundle, which builds the schemas at the top level of its modules. */
async function load(code: string): Promise<{ readonly smallSchema: object }> {
  const named = `${code}\n//# sourceURL=client-bundle.js`;
  return import(`data:text/javascript;base64,${Buffer.from(named).toString('base64')}`);
}

/** Finds what is missing in code that may not have run yet, such as a function that returns a schema. */
function missingIn(code: string, smallSchema: object): readonly string[] {
  const isMissing = (method: string): boolean =>
    wholeSchemas.some((schema) => method in schema) && ![smallSchema, ...namesakes].some((other) => method in other);
  return code.split('\n').filter(
    (line) =>
      // esbuild replaces a missing export with `void 0`.
      /\(void 0\)[(.]|instanceof void 0/.test(line) ||
      [...line.matchAll(/(?<!\.)\.(\w+)\(/g)].some(([, method = '']) => isMissing(method)),
  );
}

/**
 * Bundles the modules with the small zod, and throws if the code that remains uses something that it lacks. Schemas that
 * only servers use are dropped from the bundle, and may use all of zod.
 */
export async function checkSchemas(root: string, modules: readonly string[]): Promise<void> {
  const lines = modules.map((path, index) => `export * as module${index} from ${JSON.stringify(path)};`);
  lines.push(`import { string } from 'zod'; export const smallSchema = string();`);
  const { outputFiles, metafile } = await build({
    stdin: { contents: lines.join('\n'), resolveDir: root },
    absWorkingDir: root,
    platform: 'neutral',
    target: 'es2022',
    mainFields: ['module', 'main'],
    external: ['node:*'],
    bundle: true,
    write: false,
    metafile: true,
    logLevel: 'silent',
    plugins: [smallSchemas(root), narrowIndex(root)],
  });
  const code = outputFiles[0]?.text ?? '';
  const refusal = (reason: string): Error =>
    new Error(`The client uses a part of zod that tooling/client-bundle/small-zod.mjs lacks:\n${reason}`);
  const { smallSchema } = await load(code).catch((error: unknown) => {
    throw refusal(String(error));
  });
  // esbuild begins the code of each module with a comment that has its path.
  const missing = code.split(/^\/\/ /m).flatMap((section) => {
    const [path = ''] = section.split('\n', 1);
    const importsZod = metafile.inputs[path]?.imports.some(({ original }) => original === 'zod');
    return importsZod ? missingIn(section, smallSchema).map((line) => `${path}: ${line.trim()}`) : [];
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
        ['index', 'node', 'standalone/open-license'].map((name) => `./packages/client/src/${name}.ts`),
      ),
    );
  },
});
