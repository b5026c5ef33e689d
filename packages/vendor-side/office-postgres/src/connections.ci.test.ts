import { inspect } from 'node:util';
import { writeLdapCertificates } from '@lic/support/ldap-certificates';
import { PostgresCluster, postgresPassword, whyNoPostgres } from '@lic/support/postgres';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { describePostgres } from '@lic/support/testing/describe-postgres';
import { until } from '@lic/support/waiting';
import { describe, expect, it } from 'vitest';
import { create, gate, keysOf, open, record, unavailable } from './testing/sample-store.ts';

describePostgres(
  'a server with TLS',
  (cluster) => {
    it('is verified as each sslmode asks', async () => {
      await using other = await TemporaryDirectory.make();
      await writeLdapCertificates(other.path);
      const [{ primary, directory }, url] = [cluster(), await cluster().createDatabase()];
      const [right, wrong] = [directory, other].map((one) => `sslrootcert=${one.at('ca.pem')}`);
      // The certificate names 127.0.0.1, and this is another way to write that address.
      const misnamed = `host=::ffff:127.0.0.1&${right}`;
      const expected = {
        '': 'TLS',
        [misnamed]: 'refused',
        'host=::ffff:127.0.0.1&sslmode=prefer': 'TLS',
        'sslmode=disable': 'plain',
        'sslmode=require': 'TLS',
        [`sslmode=require&${wrong}`]: 'refused',
        [`sslmode=verify-ca&${misnamed}`]: 'TLS',
        [`sslmode=verify-ca&${wrong}`]: 'refused',
        [`sslmode=verify-full&${right}`]: 'TLS',
        [`sslmode=verify-full&${misnamed}`]: 'refused',
        [`sslmode=verify-full&${wrong}`]: 'refused',
        'sslrootcert=system': 'refused',
        [`sslcert=${directory.at('cert.pem')}&sslkey=${directory.at('key.pem')}`]: 'TLS /CN=directory',
      };
      for (const [index, [parameters, outcome]] of Object.entries(expected).entries()) {
        const seen = await open(`${url}?application_name=n${index}&${parameters}`)
          .warnings()
          .then(
            () =>
              primary.sql(
                `select distinct concat_ws(' ', case when ssl then 'TLS' else 'plain' end, client_dn) from pg_stat_ssl join pg_stat_activity using (pid) where application_name = 'n${index}'`,
              ),
            (error: Error) => (/certificate/.test(error.message) ? 'refused' : error.message),
          );
        expect(seen, parameters).toBe(outcome);
      }
    });

    it('is verified by default if it is remote, and the error names the remedy', async () => {
      // This spelling of the loopback address counts as remote.
      const remote = `${await cluster().createDatabase()}?host=::ffff:127.0.0.1`;
      await expect(open(remote).journal()).rejects.toMatchObject(unavailable('sslrootcert=FILE'));
      const misnamed = `${remote}&sslrootcert=${cluster().directory.at('ca.pem')}`;
      await expect(open(misnamed).journal()).rejects.toMatchObject(unavailable('sslmode=verify-ca'));
    });

    it('shows no password in a name or an error', async () => {
      const url = await cluster().createDatabase();
      const wrong = url.replace(postgresPassword, `${postgresPassword}2`);
      const urls = [
        url,
        `${url}x`,
        wrong,
        `${url}?password=${postgresPassword}2`,
        url.replace(/:\d+\//, `:${cluster().primary.port + 1}/`),
      ];
      for (const store of urls.map((one) => open(one))) {
        const error: unknown = await store.journal().catch((thrown: unknown) => thrown);
        expect(error).toMatchObject({ code: expect.stringMatching(/^OFFICE_/) as string });
        expect(inspect([error, store, store.locate('x')], { showHidden: true, depth: 9 })).not.toContain(
          postgresPassword,
        );
      }
      await expect(open(wrong).journal()).rejects.toMatchObject(unavailable('password authentication failed'));
    });
  },
  { hasTls: true },
);

describe.skipIf(whyNoPostgres !== undefined)(`a failover (${whyNoPostgres ?? 'real servers'})`, () => {
  it('answers a change that writes nothing only once the standby has all that it has read', async () => {
    await using cluster = await PostgresCluster.start();
    const standby = await cluster.addStandby();
    const store = await create(await cluster.createDatabase());
    standby.freeze();
    const repeat = store.exclusively(() => Promise.resolve('answered'), 'acme');
    const waits = `select count(*) from pg_stat_activity where wait_event = 'SyncRep'`;
    const waiting = until('the commit waits', async () => (await cluster.primary.sql(waits)) === '1' && 'waiting');
    expect(await Promise.race([repeat, waiting])).toBe('waiting');
    standby.thaw();
    expect(await repeat).toBe('answered');
  });

  it.each(['kill', 'freeze'] as const)(
    'after a %s ends open calls, and loses nothing that was answered',
    async (fault) => {
      await using cluster = await PostgresCluster.start();
      const standby = await cluster.addStandby();
      const url = await cluster.createDatabase();
      const [store, idle, signer] = [await create(url), open(url), gate()];
      await expect(open(`${url}?sslmode=require`).journal()).rejects.toMatchObject(unavailable('does not support SSL'));
      const remote = `${url}?host=::ffff:127.0.0.1&port=${cluster.primary.port}`;
      await expect(open(remote).journal()).rejects.toMatchObject(unavailable('sslmode=disable'));
      expect(await open(`${remote}&sslmode=disable`).journal()).toEqual(await store.journal());
      const onlyStandby = open(`${url}?host=127.0.0.1&port=${standby.port}&target_session_attrs=any`);
      await expect(onlyStandby.journal()).rejects.toMatchObject(unavailable('the host is a standby'));
      await store.exclusively(() => store.restoreWatch.write({}));
      await record(idle, 'acme', 'before');
      await keysOf(idle, 'acme');
      const incarnation = await store.restoreWatch.incarnation();
      const signing = store.exclusively(() => signer.wait().then(() => record(store, 'acme', 'lost')), 'acme');
      await until('the change waits', () => signer.waiting === 1);

      await cluster.primary[fault]();
      const calls = Promise.allSettled([
        keysOf(store, 'acme'),
        ...Array.from({ length: 20 }, (_, n) => record(store, `c${n}`, 'open')),
      ]);
      await standby.promote();
      await calls;
      await record(store, 'other', 'after');

      signer.open();
      await expect(signing).rejects.toMatchObject(unavailable());
      // This store has not noticed anything, and still its first call succeeds.
      await record(idle, 'acme', 'after');
      expect(await keysOf(idle, 'acme')).toEqual(['before', 'after']);
      expect(await store.restoreWatch.read()).toEqual({});
      expect(await store.restoreWatch.incarnation()).not.toBe(incarnation);

      await standby[fault]();
      await expect(record(store, 'acme', 'never')).rejects.toMatchObject(unavailable());
      await (fault === 'kill' ? standby.start() : standby.thaw());
      expect(await until('the store is back', () => keysOf(store, 'acme'))).toEqual(['before', 'after']);
    },
  );
});
