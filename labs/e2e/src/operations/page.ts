import { readdirSync, readFileSync } from 'node:fs';

const directory = new URL('../../../../docs/run/', import.meta.url);

/** Pages whose commands other tests run, or which have none. The same goes for the subdirectories. */
const otherPages = ['README.md', 'install.md', 'security.md', 'triad.md', 'upgrading.md', 'windows.md'];

/** The text of docs/run, the notices' page and the chart's README. */
export const page = [...readdirSync(directory), '../reference/notices.md', '../../packaging/helm/lic/README.md']
  .filter((name) => name.endsWith('.md') && !otherPages.includes(name))
  .map((name) => readFileSync(new URL(name, directory), 'utf8'))
  .join('\n');

/** The text of docs/reference/setup.md. */
export const setupReference = readFileSync(new URL('../reference/setup.md', directory), 'utf8');

/** All code blocks of the page, and of the setup's reference. Those in lists lose their indentation. */
export const blocks = [...(page + setupReference).matchAll(/^( *)```(\w*) ?([\w-]*)\n(.*?)^ *```/gms)].map(
  ([, indent, language, name = '', text = '']) => ({
    language,
    name,
    text: text.replaceAll(new RegExp(`^${indent}`, 'gm'), ''),
  }),
);

/** The code block that has this name behind its language. */
export function block(name: string): string {
  const found = blocks.find((one) => one.name === name);
  if (found === undefined) throw new Error(`docs/run has no block ${name}`);
  return found.text;
}

/** All code in the sentences and tables of the page, each once. */
export const spans = [
  ...new Set([...page.replaceAll(/^ *```.*?^ *```/gms, '').matchAll(/`([^`]+)`/g)].map(([, text = '']) => text)),
];

/** A command that the page names in a sentence or a table. `values` take the place of its placeholders and examples. */
export function named(command: string, values: Readonly<Record<string, string>> = {}): string {
  if (!spans.includes(command)) throw new Error(`docs/run does not name ${command}`);
  return Object.entries(values).reduce((text, [name, value]) => text.replace(name, value), command);
}
