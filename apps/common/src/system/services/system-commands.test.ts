import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';

const managers = fileURLToPath(new URL('.', import.meta.url)).slice(0, -1);
const root = join(managers, '../../../../..');
/** Advice to run chown depends on a user id, which Windows doesn't have. */
const linuxCommand = /\b(?:systemctl|journalctl|sudo (?!chown))/;
const comment = /^\s*(?:\/\/|\/?\*)/;

function sourcesIn(directory: string): string[] {
  return readdirSync(directory, { withFileTypes: true }).flatMap((entry) => {
    const path = join(directory, entry.name);
    if (path === managers || /^(?:node_modules|dist|\..*)$/.test(entry.name)) return [];
    if (entry.isDirectory()) return sourcesIn(path);
    return /(?<!\.test)\.tsx?$/.test(entry.name) ? [path] : [];
  });
}

it("leaves systemd's commands and sudo to the service managers", () => {
  const sources = ['apps', 'packages'].flatMap((name) => sourcesIn(join(root, name)));
  expect(sources).toContain(join(root, 'apps/setup/src/cli/setup.ts'));
  const mentions = sources.flatMap((path) =>
    readFileSync(path, 'utf8')
      .split('\n')
      .filter((line) => linuxCommand.test(line) && !comment.test(line))
      .map((line) => `${path}: ${line.trim()}`),
  );
  expect(mentions).toEqual([]);
});
