// @module-tag long
import { createHash } from 'node:crypto';
import { chmod, cp, readdir, readFile, stat, utimes, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execFileAsync } from '@lic/support/children';
import { missingForJava } from '@lic/support/java-build';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { TriadUnderTest } from '@lic/support/triad-under-test';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { installJava, installJavaScript, packJava } from './start-up-recipes.ts';

const schemes = ['tls', 'wss'] as const;
type Scheme = (typeof schemes)[number];

const granted = { stdout: 'granted\n', stderr: '' };
const changed = { stdout: 'GRANTED\n', stderr: '' };
let triad: TriadUnderTest;
let root: TemporaryDirectory;

beforeAll(async () => {
  root = await TemporaryDirectory.make();
  await chmod(root.path, 0o755);
  triad = await TriadUnderTest.startWithTls([{ name: 'compare', version: '12.0', count: 100 }], []);
  await triad.healthyLeader();
});
afterAll(async () => {
  await triad[Symbol.asyncDispose]();
  await root[Symbol.asyncDispose]();
});

function run([command = '', ...args]: readonly string[], options: { env?: NodeJS.ProcessEnv; uid?: number } = {}) {
  const site = { LIC_SERVERS: triad.addresses('tls').join(','), LIC_VENDOR_KEY: triad.vendorKey };
  const env = { PATH: process.env.PATH, ...site, ...options.env };
  const running = execFileAsync(command, args, { ...options, env, cwd: root.path });
  running.child.stdin?.end();
  return running;
}

const over = (scheme: Scheme) => ({ env: { LIC_SERVERS: triad.addresses(scheme).join(',') } });

/** Root may write anywhere, so it runs the command as `nobody`. */
async function runReadOnly(directory: string, argv: readonly string[]) {
  await chmod(directory, 0o555);
  try {
    return await run(argv, process.getuid?.() === 0 ? { uid: 65_534 } : {});
  } finally {
    await chmod(directory, 0o755);
  }
}

/** Includes drafts. */
async function filesWith(suffix: string, directory: string): Promise<string[]> {
  return (await readdir(directory)).filter((name) => name.includes(suffix)).map((name) => join(directory, name));
}

/** Changes the program's output, and keeps its length. */
async function changeOutput(file: string): Promise<void> {
  const text = await readFile(file, 'latin1');
  await writeFile(file, text.replaceAll(/granted(?=\n|\\n)|(?<=\0.)granted/gs, 'GRANTED'), 'latin1');
}

describe('the recipes for JavaScript', () => {
  beforeAll(async () => {
    await installJavaScript(root.at('tls'), 'labs/bench/start-up/product.mjs');
    await installJavaScript(root.at('wss'), 'labs/bench/start-up/product-wss.mjs');
  });

  /** A fresh installation, without `node_modules`. */
  async function installed(name: string, scheme: Scheme = 'tls') {
    const directory = root.at(name);
    for (const file of ['launch.cjs', 'product.cjs']) await cp(root.at(scheme, file), join(directory, file));
    return {
      directory,
      source: join(directory, 'product.cjs'),
      cache: join(directory, `product-${process.version}-${process.arch}.cache`),
      argv: [process.execPath, join(directory, 'launch.cjs'), 'compare'],
    };
  }

  /** The launcher replaces a cache that it or V8 has rejected. */
  async function usesCache(
    { cache, argv }: { cache: string; argv: readonly string[] },
    scheme: Scheme = 'tls',
  ): Promise<boolean> {
    const before = await stat(cache);
    expect(await run(argv, over(scheme))).toEqual(granted);
    return (await stat(cache)).ino === before.ino;
  }

  async function writeWithDigest(cache: string, source: string, data: Buffer): Promise<void> {
    const hash = createHash('sha256').update(await readFile(source));
    await writeFile(cache, Buffer.concat([hash.update(data).digest(), data]));
  }

  it.each(schemes)('takes a seat over %s from the bundle alone', async (scheme) => {
    const bundle = root.at(`bundle-${scheme}`);
    await cp(root.at(scheme, 'bundle'), bundle, { recursive: true });
    expect(await run([process.execPath, join(bundle, 'product.mjs'), 'compare'], over(scheme))).toEqual(granted);
  });

  it.each(schemes)('takes a seat over %s before and after it has a code cache', async (scheme) => {
    const product = await installed(`cache-${scheme}`, scheme);
    expect(await run(product.argv, over(scheme))).toEqual(granted);
    expect(await usesCache(product, scheme)).toBe(true);
  });

  it('leaves one usable cache after parallel first runs', async () => {
    const product = await installed('parallel');
    const runs = Array.from({ length: 8 }, () => run(product.argv));
    expect(await Promise.all(runs)).toEqual(runs.map(() => granted));
    expect(await filesWith('.cache', product.directory)).toEqual([product.cache]);
    expect(await usesCache(product)).toBe(true);
  });

  it('writes no cache after a denial, with flags, or in a read-only installation', async () => {
    const { directory, argv } = await installed('unwritten');
    await expect(run(argv.with(-1, 'unlicensed'))).rejects.toMatchObject({ code: 1, stdout: '' });
    expect(await run(argv, { env: { NODE_OPTIONS: '--max-old-space-size=200' } })).toEqual(granted);
    expect(await runReadOnly(directory, argv)).toEqual(granted);
    expect(await filesWith('.cache', directory)).toEqual([]);
  });

  it('replaces a damaged cache, and that of another V8', async () => {
    const product = await installed('damaged');
    await run(product.argv);
    const file = await readFile(product.cache);
    await writeFile(product.cache, Buffer.from(file).fill(0xff, 1_000));
    expect(await usesCache(product)).toBe(false);
    // The second word of V8's header is the hash of its version.
    await writeWithDigest(product.cache, product.source, file.subarray(32).fill(0, 4, 8));
    expect(await usesCache(product)).toBe(false);
    expect(await usesCache(product)).toBe(true);
  });

  it('ignores the cache of another source of the same length, unless its digest is forged', async () => {
    const { source, cache, argv } = await installed('stale');
    await run(argv);
    const stale = await readFile(cache);
    await changeOutput(source);
    expect(await run(argv)).toEqual(changed);
    await writeWithDigest(cache, source, stale.subarray(32));
    expect(await run(argv)).toEqual(granted);
  });
});

const missing = missingForJava();

describe.skipIf(missing !== '')(`the recipe for Java${missing && ` (${missing})`}`, () => {
  const at = (...names: readonly string[]): string => root.at('java', ...names);
  const argv = (): readonly string[] => [at('product'), 'compare'];
  const write = (feature: string) => run([at('product'), '--write-archive', feature]);
  let archive: string;

  beforeAll(async () => {
    await installJava(at(), 'clients/java/examples/Hold.java');
    await expect(write('unlicensed')).rejects.toMatchObject({ code: 1 });
    expect(await filesWith('.jsa', at())).toEqual([]);
    const runs = [write('compare'), write('compare'), run(argv())];
    expect(await Promise.all(runs)).toEqual(runs.map(() => granted));
    const files = await filesWith('.jsa', at());
    expect(files).toHaveLength(1);
    [archive = ''] = files;
  });

  it('loads the client from the archive that parallel runs have written', async () => {
    const log = root.at('classes.log');
    await run(argv(), { env: { _JAVA_OPTIONS: `-Xlog:class+load:file=${log}` } });
    const [, source] = /lic\.client\.LicenseClient source: (.*)/.exec(await readFile(log, 'utf8')) ?? [];
    expect(source).toBe('shared objects file (top)');
  });

  it('runs in a read-only installation', async () => {
    expect(await runReadOnly(at(), argv())).toEqual(granted);
  });

  it('runs after a move to a path with a space', async () => {
    await cp(at(), root.at('moved product'), { recursive: true });
    expect(await run([root.at('moved product', 'product'), 'compare'])).toEqual(granted);
  });

  it("silently ignores another JVM's archive", async () => {
    const own = await readFile(archive);
    const identAt = own.indexOf('OpenJDK');
    expect(identAt).toBeGreaterThan(0);
    await writeFile(archive, Buffer.from(own).fill('X', identAt, identAt + 7));
    expect(await run(argv())).toEqual(granted);
    await writeFile(archive, own);
  });

  it('ignores the archive of another jar with the same size and date', async () => {
    const { size, atime, mtimeMs } = await stat(at('product.jar'));
    await changeOutput(at('classes', 'Hold.class'));
    await packJava(at());
    await utimes(at('product.jar'), atime, Math.floor(mtimeMs / 1000));
    expect((await stat(at('product.jar'))).size).toBe(size);
    expect(await run(argv())).toEqual(changed);
  });
});
