import type { Locator, Page } from 'playwright-core';
import { accessibilityViolations } from '../browser/accessibility.ts';

/** The text as it is laid out, with white space between cells. */
// biome-ignore lint/performance/useDomNodeTextContent: `textContent` would join the numbers of neighbouring cells.
export const textOf = (locator: Locator): Promise<string> => locator.innerText();

export const views = [
  'Overview',
  'Seats',
  'Holders',
  'Usage',
  'License',
  'Policy',
  'Groups',
  'Servers',
  'Administrators',
  'Audit',
] as const;

/** The console in a tab. Everything is found by its role and name, as with a screen reader. */
export class ConsoleTab implements AsyncDisposable {
  readonly page: Page;
  /** Uncaught errors and Content-Security-Policy violations. */
  readonly faults: string[] = [];
  /** The address of every request. */
  readonly requests: URL[] = [];

  constructor(page: Page) {
    this.page = page;
    page.on('pageerror', (error) => this.faults.push(error.message));
    page.on('console', (message) => /Content.Security.Policy/.test(message.text()) && this.faults.push(message.text()));
    page.on('request', (request) => this.requests.push(new URL(request.url())));
  }

  button(name: string): Locator {
    return this.page.getByRole('button', { name, exact: true }).first();
  }

  card(name: string): Locator {
    return this.page.getByRole('region', { name, exact: true });
  }

  /** The first row of a table that has this text. */
  row(table: string, hasText: string | RegExp): Locator {
    return this.page.getByRole('table', { name: table, exact: true }).getByRole('row').filter({ hasText }).first();
  }

  /** Waits for a text. */
  shows(text: string | RegExp): Promise<void> {
    return this.page.getByText(text).first().waitFor();
  }

  /** Opens a view from the menu, and waits until it has loaded. */
  async go(view: string): Promise<void> {
    const link = this.page.getByRole('navigation', { name: 'Views' }).getByRole('link', { name: view });
    await this.#openMenu();
    await link.click();
    await this.page.locator('nav [aria-current]', { hasText: view }).waitFor({ state: 'attached' });
    await this.loaded();
  }

  async loaded(): Promise<void> {
    await this.page.getByRole('searchbox').waitFor();
    await this.page.locator('[aria-busy=true]').first().waitFor({ state: 'detached' });
  }

  /** Presses a button and confirms. Returns the dialog's text, and throws if the action is refused. */
  async confirm(button: string, input?: string): Promise<string> {
    await this.button(button).click();
    const { dialog } = this;
    if (input !== undefined) await dialog.locator('input').first().fill(input);
    const said = await this.previewed();
    await this.submit();
    await this.page.locator('dialog:not(:has([role=alert]))').waitFor({ state: 'detached' });
    if (await dialog.getByRole('alert').isVisible()) throw new Error(await textOf(dialog.getByRole('alert')));
    await dialog.waitFor({ state: 'detached' });
    return said;
  }

  /** The text of the open dialog, once it has the outcome of its dry run. */
  async previewed(): Promise<string> {
    await this.dialog.locator('[type=submit]:not([aria-disabled=true])').waitFor();
    return textOf(this.dialog);
  }

  get dialog(): Locator {
    return this.page.getByRole('dialog');
  }

  /** Confirms the open dialog, which may lead to another. */
  submit(): Promise<void> {
    return this.dialog.locator('[type=submit]').click();
  }

  /** Starts an action on a list of staff, and asks for its preview. */
  async previewList(button: string, text: string, only = ''): Promise<void> {
    await this.button(button).click();
    const file = { name: 'staff.csv', mimeType: 'text/csv', buffer: Buffer.from(text) };
    await this.dialog.getByLabel('Staff list').setInputFiles(file);
    await this.dialog.getByLabel('Only rows with').fill(only);
    await this.submit();
  }

  /** Waits for a new secret or key, and closes its dialog. */
  async takeSecret(): Promise<string> {
    const secret = await textOf(this.dialog.locator('.secret'));
    await this.button('Done').click();
    return secret;
  }

  async signIn(token: string): Promise<void> {
    await this.#openMenu();
    await this.confirm('Sign in', token);
    await this.card('Tools')
      .getByText(/^(viewer|helpdesk|operator|admin)$/)
      .waitFor({ state: 'attached' });
  }

  /** Presses the button, which may ask about a draft. */
  async signOut(): Promise<void> {
    await this.#openMenu();
    await this.button('Sign out').click();
  }

  /** Waits until the console shows that it acts as this person. */
  signedInAs(name: string): Promise<void> {
    return this.card('Tools').getByText(name, { exact: true }).waitFor({ state: 'attached' });
  }

  /** On a narrow screen, the views and the account are behind a button. */
  async #openMenu(): Promise<void> {
    await this.page.getByRole('searchbox').waitFor();
    const closed = this.page.getByRole('button', { name: 'Menu', exact: true, expanded: false });
    if (await closed.isVisible()) await closed.click();
  }

  /** Opens a tab of a view, and waits until it has loaded. */
  async openTab(name: string): Promise<void> {
    await this.page.getByRole('tab', { name }).click();
    await this.page.getByRole('tab', { name, selected: true }).waitFor();
    await this.loaded();
  }

  /** The accessibility violations that axe finds, and whether the page is wider than its window. */
  async flaws(): Promise<string[]> {
    const found = await accessibilityViolations(this.page);
    const isTooWide = await this.page.evaluate('document.documentElement.scrollWidth > innerWidth');
    return isTooWide ? [...found, 'The page scrolls sideways.'] : found;
  }

  /** The texts of the rows that cross the lower edge of their table's scroll area. */
  cutRows(): Promise<string[]> {
    return this.page.evaluate(`[...document.querySelectorAll('.scroller tbody tr')].flatMap((row) => {
      const { top, bottom } = row.getBoundingClientRect();
      const edge = row.closest('.scroller').getBoundingClientRect().bottom;
      return top < edge - 1 && bottom > edge + 1 ? row.textContent : [];
    })`);
  }

  /** Drops a file on the page, as from a file manager. */
  async drop(path: string): Promise<void> {
    const session = await this.page.context().newCDPSession(this.page);
    const data = { items: [], files: [path], dragOperationsMask: 1 };
    for (const type of ['dragEnter', 'dragOver', 'drop'] as const)
      await session.send('Input.dispatchDragEvent', { type, x: 200, y: 300, data });
  }

  /** Closes the tab, and throws if the page had a fault. */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.page.context().close();
    if (this.faults.length > 0) throw new Error(this.faults.join('\n'));
  }
}
