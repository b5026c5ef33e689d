import { createServer as createHttpServer } from 'node:http';
import { type AddressInfo, createServer, type Server, type Socket } from 'node:net';
import { fileURLToPath } from 'node:url';
import { schemeFor } from '@lic/core';
import { type Listener, silentLogger } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { launchChromium, needsChromium } from '@lic/support/chromium';
import { ws } from '@lic/transport-ws';
import { build } from 'esbuild';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, it } from 'vitest';
import { serveOrders } from './acceptor.ts';
import { declareSuites, namingRunner } from './declared-suites.ts';

declare const runCase: (fullName: string) => Promise<void>;

const listenAnywhere = async (server: Server): Promise<number> => {
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return (server.address() as AddressInfo).port;
};

describe.skipIf(needsChromium !== '')(`suites in Chromium${needsChromium}`, () => {
  let browser: Browser;
  let page: Page;
  let orders: Listener;
  const hanging: Socket[] = [];
  const silent = createServer((socket) => hanging.push(socket));
  const pages = createHttpServer((_request, response) => response.setHeader('Content-Type', 'text/html').end());

  beforeAll(async () => {
    orders = await ws()({ runtime, logger: silentLogger }).listen('ws://127.0.0.1:0', { onConnection: serveOrders });
    const silentPort = await listenAnywhere(silent);
    const pagePort = await listenAnywhere(pages);
    const entry = fileURLToPath(new URL('page.ts', import.meta.url));
    const { outputFiles } = await build({
      entryPoints: [entry],
      bundle: true,
      write: false,
      format: 'esm',
      platform: 'browser',
      conditions: ['@lic/source'],
    });
    browser = await launchChromium();
    page = await browser.newPage();
    await page.exposeFunction('callScheme', (alg: string, method: 'sign', parameters: [string, Uint8Array]) =>
      schemeFor(alg)[method](...parameters),
    );
    await page.goto(`http://127.0.0.1:${pagePort}/?channel=${orders.address}&hanging=ws://127.0.0.1:${silentPort}`);
    await page.addScriptTag({ type: 'module', content: outputFiles[0]?.text ?? '' });
    await page.waitForFunction(() => 'runCase' in globalThis);
  });
  afterAll(async () => {
    await browser?.close();
    await orders?.close();
    for (const socket of hanging) socket.destroy();
    for (const server of [silent, pages]) server.close();
  });

  const runner = namingRunner(describe, (name, fullName) => {
    // `settlesAtOnce` depends on the Chromium version, and no page needs it.
    if (!name.startsWith('settlesAtOnce')) it(name, () => page.evaluate((wanted) => runCase(wanted), fullName));
  });
  const unused = (): never => {
    throw new Error('the suites run in the page');
  };
  declareSuites(runner, { listen: unused, hangingAddress: '', scheme: schemeFor });
});
