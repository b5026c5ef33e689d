import { expect, it } from 'vitest';
import { onPair } from './cluster.test.fixture.ts';

it('closes, reopens and erases a pool through another process than the one that serves it', () =>
  onPair(async ({ cluster, first, second, customer, holder }) => {
    const { label } = customer;
    const ann = await holder(customer);
    cluster.office.lost.add(label);
    await cluster.pass(5_000);
    await second.maintain({ verb: 'close', label });
    await cluster.pass(5_000);
    expect(await first.metric('lic_hosting_open_connections')).toBe(0);
    expect(await cluster.addUser(customer).checkout()).toBe('NO_SERVER');

    await second.maintain({ verb: 'reopen', label });
    expect(await cluster.addUser(customer).checkout()).toBe('NO_SEATS');
    await cluster.pass(60_000);
    expect(ann.grant?.state).toBe('holding');

    await second.maintain({ verb: 'close', label });
    await second.maintain({ verb: 'erase', label });
    await cluster.pass(5_000);
    expect(await cluster.addUser(customer).checkout()).toBe('NO_SERVER');
    expect(await first.maintain({ verb: 'pools' })).toMatchObject({ pools: [] });
    await ann.leave();
  }));
