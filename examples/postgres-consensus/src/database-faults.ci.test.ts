import { Readable } from 'node:stream';
import { json } from 'node:stream/consumers';
import { type Consensus, sharedIncarnation, silentLogger } from '@lic/interfaces';
import { MemoryPeerHub } from '@lic/replication';
import { runtime } from '@lic/runtime';
import { postgresPassword } from '@lic/support/postgres';
import { describePostgres } from '@lic/support/testing/describe-postgres';
import { until } from '@lic/support/waiting';
import type { ConsensusServer } from '@lic/testkit';
import { expect, it, onTestFinished } from 'vitest';
import { postgresEngine } from './index.ts';
import { emptyMachine } from './testing/empty-machine.ts';
import { postgresWorld } from './testing/postgres-world.ts';

/** Starts an engine on a state machine whose result is the list of all commands so far. */
async function start(server: ConsensusServer): Promise<Consensus<string>> {
  let texts: readonly string[] = [];
  const consensus = await server.boot();
  await consensus.start({
    prepare() {},
    apply(_, command) {
      texts = [...texts, new TextDecoder().decode(command)];
      return texts.join();
    },
    snapshot: () => Readable.from([Buffer.from(JSON.stringify(texts))]),
    async restore(chunks) {
      texts = (await json(chunks)) as string[];
    },
    hash: () => texts.join(),
  });
  return consensus;
}

async function reaches(consensus: Consensus<unknown>, state: string): Promise<void> {
  await until(`the server is ${state}`, () => consensus.status().state === state, { seen: () => consensus.status() });
}

async function commit(consensus: Consensus<string>, text: string): Promise<string> {
  await reaches(consensus, 'in-control');
  return (await consensus.propose(Buffer.from(text))).result;
}

describePostgres('the engine', (cluster) => {
  it('says why it is isolated while the database is down, and continues after its restart', async () => {
    await using world = await postgresWorld(await cluster().createDatabase(), cluster().primary);
    const consensus = await start(world.servers[0]!);
    await commit(consensus, 'before');
    await cluster().primary.kill();
    await reaches(consensus, 'isolated');
    const { isolatedBecause } = consensus.status();
    await cluster().primary.start();
    expect(isolatedBecause).toContain('The database');
    expect(isolatedBecause).not.toContain(postgresPassword);
    expect(await commit(consensus, 'after')).toBe('before,after');
  });

  it('commits a command once if the connection breaks before the answer', async () => {
    await using world = await postgresWorld(await cluster().createDatabase(), cluster().primary);
    const server = world.servers[0]!;
    const consensus = await start(server);
    await commit(consensus, 'first');
    const broken = server.breakConnection('afterCall');
    expect(await commit(consensus, 'second')).toBe('first,second');
    await broken;
    await server.kill();
    expect(await commit(await start(server), 'third')).toBe('first,second,third');
  });

  it.each([0, 3, 30])('is fenced by a restored log that has grown by %i commands since', async (count) => {
    await using world = await postgresWorld(await cluster().createDatabase(), cluster().primary);
    const server = world.servers[0]!;
    const witness = await start(server);
    await commit(witness, 'kept');
    const restore = await world.backUp();
    await commit(witness, 'lost');
    server.requests.close('paused');
    await restore();
    if (count > 0) {
      const newcomer = await start(world.servers[1]!);
      for (let done = 0; done < count; done++) await commit(newcomer, 'other');
    }
    server.requests.open('paused');
    await reaches(witness, 'fenced');
    expect(witness.status().trouble).toContain('an older copy may have been restored');
  });

  it('leaves the leader in control while a server reads many pages of the log within one round', async () => {
    const engine = postgresEngine({ url: await cluster().createDatabase() });
    const hub = new MemoryPeerHub();
    const members = ['a', 'b'].map((id) => ({ id, incarnation: sharedIncarnation }));
    // The test ends within the first round, so the lease can't expire.
    const timing = { roundMs: 600_000, electionTimeoutMinMs: 1_200_000, electionTimeoutMaxMs: 2_400_000 };
    const formation = { instance: 'test', members };
    const context = { runtime, logger: silentLogger, formation, timing, rankOf: () => 1 };
    const boot = async (id: string): Promise<Consensus<void>> => {
      const self = { id, incarnation: sharedIncarnation };
      const consensus = engine.create<void>({ ...context, self, network: hub.join(id) });
      onTestFinished(() => consensus.stop());
      await consensus.start(emptyMachine);
      return consensus;
    };
    const leader = await boot('a');
    await reaches(leader, 'in-control');
    await Promise.all(Array.from({ length: 3_000 }, () => leader.propose(Uint8Array.of(1))));
    const follower = await boot('b');
    await until('the follower has caught up', () => follower.status().appliedIndex > 3_000);
    await leader.readBarrier();
    expect(follower.status().state).toBe('standby');
  });

  it.each([1, 2])('does not wait for a database that refuses the password, among %i hosts', async (hosts) => {
    const ownUrl = (await cluster().createDatabase()).replace(postgresPassword, 'wrong');
    const url = hosts === 1 ? ownUrl : ownUrl.replace('@', `@${new URL(ownUrl).host},`);
    const { signal } = new AbortController();
    const join = { runtime, logger: silentLogger, proposal: Uint8Array.of(1), signal, onWaiting() {} };
    await expect(postgresEngine({ url }).join(join)).rejects.toMatchObject({ code: 'CONSENSUS_REFUSED' });
  });
});
