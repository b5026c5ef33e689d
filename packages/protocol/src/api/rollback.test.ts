import { expect, it } from 'vitest';
import { describeRollback } from './rollback.ts';

const server = (name: string, more = {}) => ({ rank: 1, name, state: 'standby' as const, addresses: [], ...more });
const [upgraded, earlier] = [{ version: '1.1.0' }, { version: '1.0.0' }];
const held = { ...upgraded, holdsUpgrade: true };

it.each([
  { servers: [upgraded, upgraded, {}], oldestRelease: '1.1.0', text: undefined },
  { servers: [upgraded, earlier], oldestRelease: undefined, text: undefined },
  {
    servers: [upgraded, earlier],
    oldestRelease: '1.1.0',
    text: 'No server holds the upgrade. The oldest release to roll back to is 1.1.0.',
  },
  // The server that does not respond may hold the upgrade.
  { servers: [upgraded, earlier, {}], oldestRelease: '1.1.0', text: 'The oldest release to roll back to is 1.1.0.' },
  {
    servers: [held, upgraded, held],
    oldestRelease: '1.1.0',
    text: 'The upgrade is held by s0, s2. The oldest release to roll back to is 1.1.0.',
  },
  { servers: [held, {}, {}], oldestRelease: undefined, text: 'The upgrade is held by s0.' },
])('describes an upgrade as: $text', ({ servers, oldestRelease, text }) => {
  expect(describeRollback({ servers: servers.map((more, at) => server(`s${at}`, more)), oldestRelease })).toBe(text);
});
