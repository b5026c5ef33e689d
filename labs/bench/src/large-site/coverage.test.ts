import { readFileSync } from 'node:fs';
import { commandEffects } from '@lic/command/src/command-effects.ts';
import { InProcessTriad } from '@lic/command/src/testing/in-process-triad.ts';
import { askHttp } from '@lic/support/http-client';
import { inRepository } from '@lic/support/repository';
import { expect, it } from 'vitest';
import { changingCommands, commandsLeftOut, readingCommands, reportCommands } from './commands.ts';
import { consolePages, viewsLeftOut } from './pages.ts';
import { changingRoutes, readingRoutes, reportRoutes, routesLeftOut } from './routes.ts';

const namesOf = (leftOut: Readonly<Record<string, readonly string[]>>): readonly string[] =>
  Object.values(leftOut).flat();
const startsWithWords = (line: string, words: string): boolean => `${line} `.startsWith(`${words} `);

it('has an item for every command, or a reason why not', () => {
  const declared = Object.keys(commandEffects);
  const longestFirst = declared.toSorted((a, b) => b.length - a.length);
  const measured = [...readingCommands, ...reportCommands, ...changingCommands].map(({ line }) =>
    longestFirst.find((words) => startsWithWords(line, words)),
  );
  const wanted = declared.filter((words) => !namesOf(commandsLeftOut).some((left) => startsWithWords(words, left)));
  expect(new Set(measured)).toEqual(new Set(wanted));
});

it('has an item for every route, or a reason why not', { tags: ['slow'] }, async () => {
  await using triad = await InProcessTriad.start([{ name: 'cad', version: '1', count: 1 }], {}, { isSingle: true });
  const { body } = await askHttp(`http://127.0.0.1:${triad.port(1) + 1}/api/v1/openapi.json`);
  const declared = Object.entries<object>(body.paths).flatMap(([path, methods]) =>
    Object.keys(methods).map((method) => `${method.toUpperCase()} ${path}`),
  );
  const measured = [...readingRoutes, ...reportRoutes, ...changingRoutes].map(({ route }) => route);
  expect(new Set([...measured, ...namesOf(routesLeftOut)])).toEqual(new Set(declared));
});

it('has an item for every view of the console, or a reason why not', () => {
  const source = readFileSync(inRepository('apps/console/src/shell/views.ts'), 'utf8');
  const declared = [...source.matchAll(/\{ name: '(\w+)'/g)].map(([, name]) => name);
  const measured = consolePages.map(({ address }) => address.split('?')[0]);
  expect(new Set([...measured, ...namesOf(viewsLeftOut)])).toEqual(new Set(declared));
});
