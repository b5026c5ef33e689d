import { notice } from '@lic/protocol';
import { expect, it } from 'vitest';
import { adviceWithPaths } from './advice-with-paths.ts';

it.each([
  ['/srv/one/config.yaml', '`lic license pull --dir /srv/one`'],
  ['/etc/lic/config.yaml', '`sudo lic license pull`'],
])('advises a pull that finds the server of %s', (config, command) => {
  const pulled = notice('LICENSE_NOT_LOADED', 'A file waits.', { advice: 'Run `lic license pull`.' });
  const paths = { config, firstConfig: config, license: ['license.lic'], certificate: 'tls.pem' };
  expect(adviceWithPaths(pulled, paths)).toBe(`Run ${command}.`);
});

it.each(['FEATURE_ENDING', 'FEATURE_IN_GRACE', 'FEATURE_ENDED', 'FEATURE_GAP', 'LICENSE_SUPERSEDED'] as const)(
  'advises a pull for %s where the server can pull',
  (code) => {
    const config = '/etc/lic/config.yaml';
    const paths = { config, firstConfig: config, license: [], certificate: '' };
    const one = notice(code, 'A license is needed.');
    expect(adviceWithPaths(one, paths, 'on')).toMatch(/automatically.*`sudo lic license pull`/);
    expect(adviceWithPaths(one, paths, 'manual')).toMatch(/`sudo lic license pull`.*`lic license add FILE`/);
    expect(adviceWithPaths(one, paths, 'on').includes('that covers the gap')).toBe(code === 'FEATURE_GAP');
    expect(adviceWithPaths(one, paths, 'none')).toBe(one.advice);
    expect(adviceWithPaths({ ...one, advice: 'Nothing needs to be done.' }, paths, 'on')).not.toContain('pull');
  },
);

it('says that a pulled file will be loaded, instead of only advising an order', () => {
  const paths = { config: undefined, license: [], certificate: '' };
  const ending = notice('FEATURE_ENDING', 'These features expire within a day.');
  expect(adviceWithPaths(ending, paths, 'on', '2026-02-11 UTC')).toMatch(
    /will be loaded automatically on 2026-02-11 UTC\. If it does not contain.* order/,
  );
});
