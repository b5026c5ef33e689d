import { expect, it } from 'vitest';
import { withoutSecrets } from './command-line-secrets.ts';

it.each([
  ['setup https://keys.example KEY --dir here', 'setup https://keys.example *** --dir here'],
  ['setup -- https://keys.example KEY', 'setup -- https://keys.example ***'],
  ['agent --proxy http://ann:a/b@proxy:3128', 'agent --proxy ***'],
  ['agent --proxy=ann:secret@proxy:3128', 'agent --proxy=***'],
  ['hosting serve --data postgres://db/lic?password=secret', 'hosting serve --data ***'],
  ['office serve --office postgres://lic:secret@db/lic --signer=sign', 'office serve --office *** --signer=***'],
  ['triad --set alerts={} --json', 'triad --set *** --json'],
  ['run --proxy http://proxy:3128 -- job --set a:b@c', 'run --proxy http://proxy:3128 -- job --set a:b@c'],
])('shows `lic %s` as `lic %s`', (typed, shown) => {
  expect(withoutSecrets(typed.split(' '), ['KEY']).join(' ')).toBe(shown);
});
