import { copyFile, mkdir, readFile, symlink, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { builtJar, compileJava, shortRun } from '@lic/support/java-build';
import { inRepository } from '@lic/support/repository';
import { outputOf, sh } from '@lic/support/shell';

const page = 'docs/embed/fast-start.md';

/** The page's code block that has this name after its language. */
async function recipe(name: string): Promise<string> {
  const blocks = (await readFile(inRepository(page), 'utf8')).matchAll(/^```\w+ (\S+)\n(.*?)^```/gms);
  const text = [...blocks].find((block) => block[1] === name)?.[2];
  if (text === undefined) throw new Error(`${page} has no code block named ${name}`);
  return text;
}

/**
 * Follows the page in a new directory, for a module of the repository. The directory then has `product.mjs`, `bundle`,
 * `product.cjs` and `launch.cjs`.
 */
export async function installJavaScript(directory: string, source: string): Promise<void> {
  await mkdir(directory);
  await copyFile(inRepository(source), join(directory, 'product.mjs'));
  await symlink(inRepository('labs/bench/node_modules'), join(directory, 'node_modules'));
  const path = `PATH="${inRepository('labs/support/node_modules/.bin')}:$PATH"`;
  await sh([path, await recipe('bundle'), await recipe('commonjs')].join('\n'), directory);
  await writeFile(join(directory, 'launch.cjs'), await recipe('launch.cjs'));
}

/** Follows the page in a new directory, for a Java file of the repository. The script `product` then starts it. */
export async function installJava(directory: string, source: string): Promise<void> {
  const library = join(directory, 'lic-client.jar');
  await mkdir(directory);
  await copyFile(await builtJar(), library);
  await compileJava([inRepository(source)], [library], join(directory, 'classes'));
  await writeFile(
    join(directory, 'manifest'),
    `Main-Class: ${basename(source, '.java')}\nClass-Path: lic-client.jar\n`,
  );
  await packJava(directory);
  await writeFile(join(directory, 'product'), await recipe('product'), { mode: 0o755 });
}

/** Writes `product.jar` from `classes`. It is not compressed, so its size depends only on theirs. */
export async function packJava(directory: string): Promise<void> {
  const options = shortRun.map((option) => `-J${option}`);
  await outputOf(['jar', ...options, '-c0fm', 'product.jar', 'manifest', '-C', 'classes', '.'], directory);
}
