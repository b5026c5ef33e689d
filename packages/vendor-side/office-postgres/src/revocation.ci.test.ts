import { copyFile, mkdir } from 'node:fs/promises';
import { sh } from '@lic/support/shell';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { describePostgres } from '@lic/support/testing/describe-postgres';
import { until } from '@lic/support/waiting';
import { afterEach, beforeAll, expect, it, vi } from 'vitest';
import type { PostgresStore } from './index.ts';
import { open } from './testing/sample-store.ts';

afterEach(() => void vi.unstubAllEnvs());

/** Writes `clean.crl`, which revokes nothing, and `revoked.crl`, which revokes `cert.pem`. */
async function writeRevocationLists(directory: string): Promise<void> {
  const authority = 'openssl ca -config ca.cnf -cert ca.pem -keyfile ca.key';
  await sh(
    `printf '[ca]\\ndefault_ca=own\\n[own]\\ndatabase=index.txt\\ndefault_md=sha256\\ndefault_crl_days=1\\n' > ca.cnf
     touch index.txt
     ${authority} -gencrl -out clean.crl
     ${authority} -revoke cert.pem
     ${authority} -gencrl -out revoked.crl`,
    directory,
  );
}

/** Resolves to "connected", or to the message of the error. */
function outcomeOf(store: PostgresStore): Promise<string> {
  return store.warnings().then(
    () => 'connected',
    (error: Error) => error.message,
  );
}

describePostgres(
  'a server whose certificate may be revoked',
  (cluster) => {
    let url: string;
    const at = (name: string): string => cluster().directory.at(name);
    const connect = (parameters: string): Promise<string> => outcomeOf(open(`${url}?${parameters}`));
    const verified = (): string => `sslmode=verify-full&sslrootcert=${at('ca.pem')}`;

    beforeAll(async () => {
      url = await cluster().createDatabase();
      await writeRevocationLists(cluster().directory.path);

      await using other = await TemporaryDirectory.make();
      await sh(
        'openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout ca.key -out ca.pem -subj /CN=other',
        other.path,
      );
      await copyFile(other.at('ca.pem'), other.at('cert.pem'));
      await writeRevocationLists(other.path);
      await copyFile(other.at('clean.crl'), at('other.crl'));
    });

    it.each(['prefer', 'require', 'verify-ca', 'verify-full'])('follows PGSSLCRL with sslmode=%s', async (mode) => {
      const parameters = `sslmode=${mode}&sslrootcert=${at('ca.pem')}`;
      vi.stubEnv('PGSSLCRL', at('revoked.crl'));
      expect(await connect(parameters)).toContain('certificate revoked');
      expect(await connect(`${parameters}&sslcrl=${at('clean.crl')}`)).toBe('connected');
    });

    it("reads each list of a file, and needs that of the certificate's authority", async () => {
      await sh('cat other.crl revoked.crl > both-revoked.crl; cat other.crl clean.crl > both-clean.crl', at('.'));
      expect(await connect(`${verified()}&sslcrl=${at('both-revoked.crl')}`)).toContain('certificate revoked');
      expect(await connect(`${verified()}&sslcrl=${at('both-clean.crl')}`)).toBe('connected');
      expect(await connect(`${verified()}&sslcrl=${at('other.crl')}`)).toContain('unable to get certificate CRL');
    });

    it('reads a directory that openssl rehash has prepared', async () => {
      for (const name of ['clean', 'revoked']) {
        await sh(`mkdir ${name} && cp other.crl ${name}.crl ${name} && openssl rehash ${name}`, at('.'));
      }
      vi.stubEnv('PGSSLCRLDIR', at('revoked'));
      expect(await connect(verified())).toContain('certificate revoked');
      expect(await connect(`${verified()}&sslcrldir=${at('clean')}`)).toBe('connected');
    });

    it('reads ~/.postgresql/root.crl unless a list is named', async () => {
      await mkdir(at('home/.postgresql'), { recursive: true });
      await copyFile(at('ca.pem'), at('home/.postgresql/root.crt'));
      await copyFile(at('revoked.crl'), at('home/.postgresql/root.crl'));
      vi.stubEnv('HOME', at('home'));
      expect(await connect('sslmode=require')).toContain('certificate revoked');
      expect(await connect(`sslmode=require&sslcrl=${at('clean.crl')}`)).toBe('connected');
    });

    it('reads the list again for a new connection, so that a renewed one needs no restart', async () => {
      await copyFile(at('clean.crl'), at('current.crl'));
      vi.stubEnv('PGSSLCRL', at('current.crl'));
      const store = open(`${url}?${verified()}&application_name=renewed`);
      expect(await outcomeOf(store)).toBe('connected');

      await copyFile(at('revoked.crl'), at('current.crl'));
      await cluster().primary.sql(
        `select pg_terminate_backend(pid) from pg_stat_activity where application_name = 'renewed'`,
      );
      await until('the store is refused', async () => (await outcomeOf(store)).includes('certificate revoked'));

      await copyFile(at('clean.crl'), at('current.crl'));
      await until('the store connects', async () => (await outcomeOf(store)) === 'connected');
    });

    it('follows the demands for a version of TLS and for a method of authentication', async () => {
      expect(await connect('sslmode=require&ssl_min_protocol_version=TLSv1.2')).toBe('connected');
      expect(await connect('require_auth=scram-sha-256')).toBe('connected');
      expect(await connect('require_auth=none')).toContain('auth');
      vi.stubEnv('PGSSLMINPROTOCOLVERSION', 'TLSv1.3');
      expect(await connect('sslmode=require')).toContain('protocol version');
    });
  },
  { hasTls: true, settings: { ssl_max_protocol_version: 'TLSv1.2' } },
);
