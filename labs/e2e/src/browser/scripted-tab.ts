import { until } from '@lic/support/waiting';
import { launchFirefox, needsFirefox } from './firefox.ts';
import { launchWebKit, needsWebKit } from './webkit.ts';

/** A tab that only loads pages and runs scripts. Playwright can't drive Debian's WebKit, but its driver can do this. */
export interface ScriptedTab extends AsyncDisposable {
  /** Uncaught errors and Content-Security-Policy violations. */
  faults(): Promise<readonly string[]>;
  goto(url: string): Promise<unknown>;
  evaluate<Value>(expression: string): Promise<Value>;
}

async function firefoxTab(): Promise<ScriptedTab> {
  const browser = await launchFirefox();
  const page = await browser.newPage().catch(async (error: unknown) => {
    await browser.close();
    throw error;
  });
  const faults: string[] = [];
  page.on('pageerror', (error) => faults.push(error.message));
  page.on('console', (message) => /Content.Security.Policy/.test(message.text()) && faults.push(message.text()));
  return {
    faults: async () => faults,
    goto: (url) => page.goto(url),
    evaluate: (expression) => page.evaluate(expression),
    [Symbol.asyncDispose]: () => browser.close(),
  };
}

/** The browsers besides Chromium. `needs` is empty if the browser is installed. */
export const otherBrowsers = [
  { name: 'Firefox', needs: needsFirefox, openTab: firefoxTab },
  { name: 'WebKit', needs: needsWebKit, openTab: launchWebKit },
] as const;

/** Waits until the view has loaded and shows this text. Throws if the page has had a fault. */
export async function expectView(tab: ScriptedTab, expected: RegExp): Promise<void> {
  let text = '';
  const isShown = async () => {
    text = await tab.evaluate("document.querySelector('main:not(:has([aria-busy=true]))')?.innerText ?? ''");
    return expected.test(text) || (await tab.faults()).length > 0;
  };
  await until(`a view with ${expected}`, isShown, { seen: () => text });
  const faults = await tab.faults();
  if (faults.length > 0) throw new Error(`The view with ${expected} had faults:\n${faults.join('\n')}`);
}

/** Clicks the first link, button or tab whose name starts with this text. */
export async function click(tab: ScriptedTab, name: string): Promise<void> {
  await tab.evaluate(`[...document.querySelectorAll('a, button, summary')]
    .find((control) => (control.getAttribute('aria-label') ?? control.textContent).trim().startsWith(${JSON.stringify(name)}))
    .click()`);
}

/** Sets the value of a field, without the events of typing. */
export async function fill(tab: ScriptedTab, name: string, value: string): Promise<void> {
  await tab.evaluate(`document.querySelector('[name="${name}"]').value = ${JSON.stringify(value)}`);
}
