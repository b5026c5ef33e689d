import { type Browser, chromium } from 'playwright-core';
import { spawnSync } from './children.ts';

const pathOf = (command: string): string => spawnSync('which', [command], { encoding: 'utf8' }).stdout.trim();

const fullBrowser = pathOf('chromium');

/** The same engine without the browser's own windows, which take most of the CPU time even if nobody sees them. */
const headlessShell = pathOf('chromium-headless-shell');

/** Part of the names of tests that need Chromium; they are skipped where it is missing. */
export const needsChromium = fullBrowser === '' ? ' (needs chromium)' : '';

/** Throttles background pages after 2 s instead of 5 minutes. By default Playwright turns throttling off. */
const backgroundArguments = {
  ignoreDefaultArgs: [
    '--disable-background-timer-throttling',
    '--disable-backgrounding-occluded-windows',
    '--disable-renderer-backgrounding',
  ],
  args: ['--enable-features=IntensiveWakeUpThrottling:grace_period_seconds/2'],
};

/**
 * Starts a Chromium of its own, which connects only to the pages' servers. It also trusts certificates with the key
 * whose SHA-256 hash, in base64, is `trustedKey`. `hasTabs` is for tests of what a browser does to a page whose tab is
 * hidden or closed.
 */
export function launchChromium({
  hasTabs = false,
  throttlesBackground = false,
  trustedKey = '',
} = {}): Promise<Browser> {
  const { ignoreDefaultArgs, args } = throttlesBackground ? backgroundArguments : { ignoreDefaultArgs: [], args: [] };
  return chromium.launch({
    executablePath: hasTabs || headlessShell === '' ? fullBrowser : headlessShell,
    ignoreDefaultArgs,
    args: [
      '--disable-background-networking',
      '--disable-component-update',
      '--disable-sync',
      '--disable-quic',
      // Otherwise Chromium emulates a GPU, which costs more than drawing without one.
      '--disable-gpu',
      '--disable-software-rasterizer',
      // Lets pages load from a host name that the browser treats as remote.
      '--host-resolver-rules=MAP *.test 127.0.0.1',
      ...(trustedKey === '' ? [] : [`--ignore-certificate-errors-spki-list=${trustedKey}`]),
      // Chromium's sandbox refuses to run as root, as CI does.
      ...(process.getuid?.() === 0 ? ['--no-sandbox'] : []),
      ...args,
    ],
  });
}
