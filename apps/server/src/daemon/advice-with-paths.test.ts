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
