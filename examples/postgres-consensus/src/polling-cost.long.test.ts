// Measures the README's figures, with the default timing and with fsync.
import { readFileSync } from 'node:fs';
import { sharedIncarnation, silentLogger } from '@lic/interfaces';
import { MemoryPeerHub } from '@lic/replication';
import { runtime } from '@lic/runtime';
import type { PostgresServer } from '@lic/support/postgres';
import { describePostgres } from '@lic/support/testing/describe-postgres';
import { sleep, until } from '@lic/support/waiting';
import { expect, it, onTestFinished } from 'vitest';
import { postgresEngine } from './index.ts';
import { emptyMachine } from './testing/empty-machine.ts';

const members = ['a', 'b', 'c'].map((id) => ({ id, incarnation: sharedIncarnation }));
const timing = { roundMs: 100, electionTimeoutMinMs: 500, electionTimeoutMaxMs: 1_000 };
/** The window of the measurement. Polling for its end would add to the CPU time that is measured. */
const measuredMs = 20_000;

async function counters(database: PostgresServer) {
  const calls = "select sum(calls) from pg_stat_statements where userid = 'lic'::regrole and query !~ 'set_config'";
  const backends = (await database.sql("select pid from pg_stat_activity where usename = 'lic'")).split('\n');
  const backendsNs = backends.map((pid) => Number.parseInt(readFileSync(`/proc/${pid}/schedstat`, 'utf8'), 10));
  const { user, system } = process.cpuUsage();
  return {
    databaseCpuMs: backendsNs.reduce((sum, ns) => sum + ns) / 1e6,
    enginesCpuMs: (user + system) / 1e3,
    walBytes: Number(await database.sql("select pg_current_wal_lsn() - '0/0'")),
    statements: Number(await database.sql(calls)),
    seconds: runtime.monotonic() / 1e3,
  };
}

describePostgres(
  'an idle triad',
  (cluster) => {
    it('sends one request per server and round', async ({ annotate }) => {
      const { primary } = cluster();
      await primary.sql('create extension pg_stat_statements');
      const engine = postgresEngine({ url: await cluster().createDatabase() });
      const hub = new MemoryPeerHub();
      const rankOf = (member: string) => members.findIndex(({ id }) => id === member) + 1;
      const context = { runtime, logger: silentLogger, formation: { instance: 'test', members }, timing, rankOf };
      const servers = members.map((self) => engine.create<void>({ ...context, self, network: hub.join(self.id) }));
      for (const server of servers) {
        onTestFinished(() => server.stop());
        await server.start(emptyMachine);
      }
      const leaderOf = () => until('a server leads', () => servers.find((one) => one.status().state === 'in-control'));
      const leader = await leaderOf();
      await Promise.all(Array.from({ length: 5_000 }, () => leader.propose(runtime.random(200))));
      await until('all have caught up', () => servers.every((one) => one.status().appliedIndex > 5_000));

      const before = await counters(primary);
      await sleep(measuredMs);
      const after = await counters(primary);
      const rate = (key: keyof typeof after) => (after[key] - before[key]) / (after.seconds - before.seconds);
      for (const key of ['statements', 'walBytes', 'databaseCpuMs', 'enginesCpuMs'] as const)
        await annotate(`${key} per second: ${rate(key).toFixed(1)}`);
      expect(rate('statements')).toBeLessThan(33);

      await (await leaderOf()).stop();
      const stoppedAtMs = runtime.monotonic();
      await leaderOf();
      await annotate(`failover: ${Math.round(runtime.monotonic() - stoppedAtMs)} ms`);
    });
  },
  { settings: { fsync: 'on', shared_preload_libraries: 'pg_stat_statements' } },
);
