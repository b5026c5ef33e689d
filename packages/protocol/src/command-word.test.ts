import { expect, it } from 'vitest';
import { notice } from './notices.ts';

it.each([
  ['prüfung-2', 'prüfung-2'],
  ['chip design', '"chip design"'],
  ["ann's $team", String.raw`'ann'\''s $team'`],
])('an advice has the name %s as one word of its command', (name, word) => {
  const { advice } = notice('DIRECTORY_UNCONFIRMED', 'It has vanished.', { values: { GROUP: name } });
  expect(advice).toContain(`\`lic directory sync --confirm ${word}\``);
});
