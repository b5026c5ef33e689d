import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { execFileSync } from '@lic/support/children';
import { type BuildOptions, build } from 'esbuild';
import { describe, expect, it } from 'vitest';
import { root } from '../workspace/process.mjs';

/**
 * The size limit of the client in a browser, minified and gzipped. Before raising it, run `npx
 * esbuild --analyze` on a file with the two lines below.
 */
const browserBytesMax = 82_000;

/** Bundles the client and its transport as a product would: from the built packages. */
async function bundle(options: Pick<BuildOptions, 'platform' | 'conditions'>) {
  const { metafile, outputFiles } = await build({
    stdin: {
      contents: `
        export { createClient } from '@lic/client';
        export { ws } from '@lic/transport-ws';
      `,
      resolveDir: join(root, 'examples/browser-compare'),
    },
    absWorkingDir: root,
    bundle: true,
    format: 'esm',
    minify: true,
    write: false,
    metafile: true,
    ...options,
  });
  const files = Object.keys(metafile.inputs).filter((path) => path.startsWith('packages/'));
  return { bytes: gzipSync(outputFiles[0]?.contents ?? '').length, files, text: outputFiles[0]?.text };
}

const forNode = [
  'packages/client/dist/crypto/node.js',
  'packages/shared/runtime/dist/node.js',
  'packages/transport-ws/dist/node.js',
];
const forBrowsers = [
  'packages/client/dist/crypto/web.js',
  'packages/shared/runtime/dist/browser.js',
  'packages/transport-ws/dist/browser.js',
];

describe('a product that bundles the client and its WebSocket transport', { tags: 'slow' }, () => {
  // An import of `node:` anything, or of the package ws, would fail the build.
  it(`contains no Node code in a browser build, and has at most ${browserBytesMax} bytes`, async () => {
    const { bytes, text } = await bundle({ platform: 'browser' });
    console.log(`A page loads ${(bytes / 1_000).toFixed(1)} kB for licensing (minified, gzipped)`);
    expect(bytes).toBeLessThanOrEqual(browserBytesMax);
    expect(text, 'the timelines of licenses are for servers and commands').not.toMatch(
      /overdraft included|withOverdraft/,
    );
  });

  it('contains no code for HTTP proxies under Node, since it does not import it', async () => {
    expect((await bundle({ platform: 'node' })).text).not.toContain('Proxy-Authorization');
  });

  it.each<[where: string, options: Parameters<typeof bundle>[0], expected: readonly string[]]>([
    ['a browser', { platform: 'browser' }, forBrowsers],
    ['Node', { platform: 'node' }, forNode],
    ["Electron's main process", { platform: 'node', conditions: ['electron'] }, forNode],
    ["Electron's renderer", { platform: 'browser', conditions: ['electron'] }, forBrowsers],
    ["Electron's renderer with Node", { platform: 'node', conditions: ['electron', 'browser'] }, forNode],
  ])('gets the right files for %s', async (_where, options, expected) => {
    const { files } = await bundle(options);
    expect(files.filter((path) => [...forNode, ...forBrowsers].includes(path)).sort()).toEqual(expected);
  });
});

describe('a product that imports the client and both transports under Node', { tags: 'slow' }, () => {
  const filesMax = 21;

  /** The URLs of the files that Node has compiled when these statements have run. */
  const loadedBy = (statements: string): readonly string[] => {
    const program = `
      import { Session } from 'node:inspector';
      const { createClient, openLicense } = await import('@lic/client');
      await import('@lic/transport-tcp');
      const { ws } = await import('@lic/transport-ws');
      ${statements}
      const session = new Session();
      session.connect();
      session.on('Debugger.scriptParsed', ({ params }) => params.url.endsWith('.js') && console.log(params.url));
      session.post('Debugger.enable');`;
    const options = { cwd: join(root, 'examples/compare-service'), encoding: 'utf8' } as const;
    return execFileSync(process.execPath, ['--input-type=module', '-e', program], options).trim().split('\n');
  };

  it(`loads at most ${filesMax} files, and neither ws nor the ledger`, () => {
    const files = loadedBy('ws();');
    expect(files.length).toBeLessThanOrEqual(filesMax);
    expect(files.join()).not.toMatch(/node_modules|\/open-license/);
  });

  it("does not load Node's HTTP client to find the proxy for hosted seats", async () => {
    const { metafile } = await build({
      entryPoints: [join(root, 'packages/client/src/node/activation/site-proxy.ts')],
      bundle: true,
      write: false,
      metafile: true,
      platform: 'node',
      format: 'esm',
    });
    const imports = Object.values(metafile.inputs).flatMap((input) => input.imports);
    const loaded = imports.filter(({ kind }) => kind === 'import-statement').map(({ path }) => path);
    expect(loaded.length).toBeGreaterThan(0);
    expect(loaded).not.toContain('node:http');
  });

  it('loads ws and the ledger at their first use', () => {
    const files = loadedBy(`
      const context = { runtime: (await import('../../packages/shared/runtime/dist/node.js')).runtime };
      await ws()(context).dial('ws://127.0.0.1:1', { signal: AbortSignal.abort() }).catch(() => {});
      await openLicense({}).catch(() => {});`);
    expect(files.join()).toMatch(/node_modules\/ws\/.*\/open-license/);
  });
});

// Without the program, a server still works, but a large policy blocks it.
it('puts the program that parses policies into the server package and the command', { tags: 'slow' }, async () => {
  const entryPoints = [join(root, 'packages/server-app/dist/index.js')];
  const options = { bundle: true, write: false, packages: 'external', platform: 'node', format: 'esm' } as const;
  const { outputFiles } = await build({ entryPoints, ...options });
  const command = readFileSync(join(root, 'apps/server/dist/command/lic.cjs'), 'latin1');
  for (const code of [outputFiles[0]?.text, command]) expect(code?.includes('Contains the package yaml.')).toBe(true);
});
