import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { runInThisContext } from 'node:vm';
import { beforeAll, describe, expect, it } from 'vitest';
import { generator, site } from './paths.mjs';
import { miniSearch } from './search.mjs';

/** What a newcomer types, and the pages or sections that answer it. */
const answers: Readonly<Record<string, RegExp>> = {
  'move license to new computer':
    /maintenance.html#(another-machine|replacing)|sales.html#activation-slots|mailed-files.html#june/,
  'firewall ports': /run\/setup/,
  'node-locked': /named-and-borrowed.html#trials|reference\/activation/,
  stripe: /examples\/shop|office-service.html#a-shop|getting-started.html#6/,
  'getting started': /getting-started|run\/setup/,
  'install license server': /run\/(setup|install)/,
  'renew license': /maintenance.html#a-new-license|sell\/office|setup.html#pulling/,
  'license expired': /failures.html#the-license-has-expired/,
  'free trial': /getting-started.html#3|named-and-borrowed.html#trials/,
  'work offline': /borrowing|named-and-borrowed.html#borrow|sales.html#offline/,
  'who is using a license': /commands.html#lic-status|seats\/console/,
  'kick a user': /commands.html#lic-(revoke|remove|user-remove)|clients.html#grants-that-end-early/,
  'reserve seats for a team': /seats\/policy/,
  'single sign-on': /seats\/sign-in/,
  'server is down': /run\/failures/,
  'high availability': /run\/setup|sell\/service|architecture/,
  triad: /run\/triad/,
  'hardware requirements': /run\/sizing|reference\/systems/,
  docker: /run\/containers|install.html#containers/,
  uninstall: /install.html#uninstall/,
  'email notifications': /monitoring.html#alerts/,
  'pay per use': /licenses.html#metered/,
  'ssl certificate':
    /configuration.html#tls|setup.html#switching-to-tls|service.html#https|hosting.html#the-certificate/,
  'prevent piracy': /sell\/security|what-a-pirate/,
  'air-gapped network': /setup.html#without-a-way|sales.html#offline/,
  'migrate from flexlm': /from-flexnet/,
};

const needs = existsSync(site) ? '' : ' (needs npm run docs)';

describe.skipIf(needs !== '')(`the site's search${needs}`, () => {
  let index: { search(query: string): readonly { readonly id: string }[] };
  const firstResults = (query: string, count: number): string[] =>
    index
      .search(query)
      .slice(0, count)
      .map(({ id }) => id);

  beforeAll(async () => {
    const load = async (path: string) => (await import(pathToFileURL(path).href)).default;
    const chunks = join(site, 'assets/chunks');
    const json = await load(join(chunks, readdirSync(chunks).find((name) => name.startsWith('@localSearch')) ?? ''));
    const MiniSearch = await load(join(generator, 'node_modules/minisearch/dist/es/index.js'));
    // The browser gets each function as text, without the module around it.
    const asText = (options: object): object =>
      Object.fromEntries(
        Object.entries(options).map(([name, value]) => [
          name,
          typeof value === 'function' ? runInThisContext(`(${value})`) : value,
        ]),
      );
    index = MiniSearch.loadJSON(json, {
      searchOptions: asText(miniSearch.searchOptions),
      ...asText(miniSearch.options),
    });
  });

  it.each(Object.entries(answers))('answers "%s" among the first three results', (query, answer) => {
    expect(firstResults(query, 3)).toContainEqual(expect.stringMatching(answer));
  });

  it.each([
    ['NO_SEATS', 'denials'],
    ['SERVER_LOST', 'notices'],
    ['createClient', 'createClient'],
    ['lic keygen', 'commands.html#lic-keygen'],
    ['how do I borrow a seat', 'borrow'],
    ['kuberntes', 'kubernetes'],
    ['promet', 'monitoring'],
  ])('puts the page for "%s" first', (query, page) => {
    expect(firstResults(query, 1)).toEqual([expect.stringContaining(page)]);
  });
});
