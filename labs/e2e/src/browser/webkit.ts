import { spawnSync } from '@lic/support/children';
import { freeBasePort } from '@lic/support/free-ports';
import { RunningProcess } from '@lic/support/lic-process';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { until } from '@lic/support/waiting';
import type { ScriptedTab } from './scripted-tab.ts';

/** Part of the names of tests that need WebKit; they are skipped where it is missing. */
export const needsWebKit =
  spawnSync('which', ['WebKitWebDriver', 'Xvfb']).status === 0 ? '' : ' (needs webkit2gtk-driver and xvfb)';

/**
 * The driver reports no errors, and can't run a script before a page's own. So the page collects them once it has
 * loaded. An earlier error shows as a missing view.
 */
const collectFaults = `void (window.faults ??= (() => {
  addEventListener('error', ({ message }) => faults.push(message));
  addEventListener('unhandledrejection', ({ reason }) => faults.push(String(reason)));
  addEventListener('securitypolicyviolation', (event) => faults.push(event.violatedDirective + ' ' + event.blockedURI));
  return [];
})())`;

/** Starts Debian's WebKitGTK on a virtual display, with one tab. Its language is `C`, as on a minimal system. */
export async function launchWebKit(): Promise<ScriptedTab> {
  const home = await TemporaryDirectory.make();
  const screen = new RunningProcess('Xvfb', '-displayfd', '1', '-nolisten', 'tcp', '-screen', '0', '1280x800x24');
  const started = [screen];
  const stop = async () => {
    for (const one of started.toReversed()) if (one.isRunning) await one.stop('SIGTERM');
    await home[Symbol.asyncDispose]();
  };
  try {
    const display = await until('a display', () => screen.lines.find((line) => /^\d+$/.test(line)), {
      seen: () => screen.lines,
    });
    const port = await freeBasePort();
    const variables = [`DISPLAY=:${display}`, `HOME=${home.path}`, 'LANG=C.UTF-8', 'WEBKIT_DISABLE_COMPOSITING_MODE=1'];
    const driver = new RunningProcess(
      'env',
      '-i',
      ...variables,
      '/usr/bin/WebKitWebDriver',
      '--host=127.0.0.1',
      `--port=${port}`,
    );
    started.push(driver);
    const root = `http://127.0.0.1:${port}`;
    await until('the driver', () => command('GET', `${root}/status`), { seen: () => driver.lines });
    const { sessionId } = await command<{ sessionId: string }>('POST', `${root}/session`, { capabilities: {} });
    const session = `${root}/session/${sessionId}`;
    const evaluate = <Value>(expression: string) =>
      command<Value>('POST', `${session}/execute/sync`, { script: `return (${expression})`, args: [] });
    return {
      evaluate,
      faults: () => evaluate('window.faults ?? []'),
      async goto(url) {
        await command('POST', `${session}/url`, { url });
        await evaluate(collectFaults);
      },
      async [Symbol.asyncDispose]() {
        await command('DELETE', session).finally(stop);
      },
    };
  } catch (error) {
    await stop();
    throw error;
  }
}

/** Sends a command of the W3C WebDriver protocol. */
async function command<Value>(method: string, url: string, body?: object): Promise<Value> {
  const response = await fetch(url, { method, body: JSON.stringify(body) });
  const { value } = (await response.json()) as { value: Value };
  if (!response.ok) throw new Error(`WebKit refused ${method} ${url}: ${JSON.stringify(value)}`);
  return value;
}
