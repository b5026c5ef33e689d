import { expect, it } from 'vitest';
import { ledgerLimits } from '../contract/limits.ts';
import { LedgerFixture } from '../testing/ledger-fixture.ts';
import { lowerLimits } from '../testing/lower-limits.ts';

function site(ledgerVersion = 16) {
  const fixture = new LedgerFixture([{ name: 'cad', count: 1 }], { ledgerVersion });
  fixture.client('holder').take('cad');
  /** The user under which a denial is recorded immediately, or '' if it is only counted. */
  const deny = (account: string, address: string, user = account): string => {
    const client = fixture.client(`c${fixture.index}`, { user: account, host: 'host' });
    const { events } = fixture.run(client.checkoutCommand('cad', { address, ...(user !== account && { user }) }));
    return events.flatMap((event) => (event.kind === 'denied' ? event.user : [])).join();
  };
  return { fixture, deny };
}

it('counts further denials together beyond the limit of an address, and beyond that of all', () => {
  lowerLimits({ denialsPerAddressMax: 1, denialsJoinedMax: 3 });
  const { deny } = site();
  expect(['ann', 'bob', 'cem'].map((user) => deny(user, '10.0.0.1'))).toEqual(['ann', '*', '']);
  expect([deny('dee', '10.0.0.2'), deny('eve', '10.0.0.3'), deny('fay', '10.0.0.4')]).toEqual(['dee', '*', '']);
});

it("gives a service's users limits of their own, which have room again after a minute", () => {
  lowerLimits({ denialsPerAddressMax: 1, serviceDenialsPerAddressMax: 2, serviceDenialsJoinedMax: 3 });
  const { fixture, deny } = site();
  const denyAll = (address: string, users: readonly string[]) => users.map((user) => deny('web', address, user));
  expect(deny('own', '10.0.0.1')).toBe('own');
  expect(denyAll('10.0.0.1', ['ann', 'bob', 'cem'])).toEqual(['ann', 'bob', '*']);
  expect(denyAll('10.0.0.2', ['dee', 'eve'])).toEqual(['dee', '*']);
  fixture.pass(ledgerLimits.denialsJoinedMs);
  expect(denyAll('10.0.0.1', ['cem', 'eve'])).toEqual(['cem', 'eve']);
});

it.each([
  [15, ['']],
  [16, ['one', 'two']],
])('under ledger version %i records denials that differ in their project as %j', (ledgerVersion, projects) => {
  const fixture = new LedgerFixture([{ name: 'cad', count: 1 }], { ledgerVersion });
  const events = ['one', 'two'].flatMap((project) => {
    const client = fixture.client(project, { user: 'ann', host: 'desk', project });
    return fixture.run(client.checkoutCommand('unlicensed')).events;
  });
  expect(events.flatMap((event) => (event.kind === 'denied' ? (event.project ?? '') : []))).toEqual(projects);
});

it('goes on counting a denial across the raise to ledger version 16', () => {
  const { fixture, deny } = site(15);
  expect(deny('ann', '10.0.0.1')).toBe('ann');
  fixture.run({ kind: 'raiseVersion', ledgerVersion: 16 });
  expect(deny('ann', '10.0.0.1')).toBe('');
});
