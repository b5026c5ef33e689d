import type { Browser } from 'playwright-core';

/** A page in a background tab. */
export interface BackgroundPage {
  /** Evaluates an expression in the page, and awaits its value. */
  evaluate<Value>(expression: string): Promise<Value>;
}

/**
 * Opens a page and hides it behind another. Playwright's own pages always count as visible, so this one is driven
 * through the DevTools protocol.
 */
export async function openInBackground(browser: Browser, url: string): Promise<BackgroundPage> {
  const session = await browser.newBrowserCDPSession();
  const { browserContextId } = await session.send('Target.createBrowserContext');
  const { targetId } = await session.send('Target.createTarget', { url, browserContextId, newWindow: true });
  const { sessionId } = await session.send('Target.attachToTarget', { targetId, flatten: false });
  const answers = new Map<number, (value: unknown) => void>();
  session.on('Target.receivedMessageFromTarget', ({ message }) => {
    const { id, result } = JSON.parse(message) as { id: number; result?: { result?: { value?: unknown } } };
    answers.get(id)?.(result?.result?.value);
  });
  let nextId = 1;
  const evaluate = <Value>(expression: string): Promise<Value> =>
    new Promise((resolve, reject) => {
      const id = nextId++;
      answers.set(id, (value) => resolve(value as Value));
      const parameters = { expression, awaitPromise: true, returnByValue: true };
      const message = JSON.stringify({ id, method: 'Runtime.evaluate', params: parameters });
      session.send('Target.sendMessageToTarget', { sessionId, message }).catch(reject);
    });
  await session.send('Target.createTarget', { url: 'about:blank', browserContextId });
  return { evaluate };
}
