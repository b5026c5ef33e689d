import { join } from 'node:path';
import { expect, test } from 'vitest';
import { inTemporaryDirectory, write } from '../release/files.mjs';
import { deadLinks } from './dead-links.mjs';

test('reports missing pages, anchors and images, and nothing else', () =>
  inTemporaryDirectory(async (site) => {
    const alive = ['/', '../index.html#größe', '#own', './page.html', 'https://example.com/'];
    const dead = ['/gone.html', '/#own', '#größe', '/docs/'];
    const links = [...alive, ...dead].map((link) => `<a class="link" href="${link}">text</a>`).join('');
    write(join(site, 'index.html'), '<h1 id="größe"></h1><code>&lt;a href="/shown-as-code"></code>');
    write(join(site, 'docs/page.html'), `<h1 id="own"></h1>${links}<img src="gone.png">`);
    expect(deadLinks(site)).toEqual([...dead, 'gone.png'].map((link) => `/docs/page.html: ${link}`));
  }));
