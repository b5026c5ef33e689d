import { silentLogger } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { until } from '@lic/support/waiting';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { holderValue } from '../election/election-view.ts';
import { Gateway } from '../gateway/gateway.ts';
import { put, read, remove, transact } from '../gateway/transaction.ts';
import { keysOf } from '../keys.ts';
import { type LocalCluster, startLocalCluster } from '../local-cluster/local-cluster.ts';
import { LogFeed } from '../log/log-feed.ts';
import { settingsOf } from '../options.ts';
import { describeEtcd } from '../testing/describe-etcd.ts';
import { patientTiming } from '../testing/test-context.ts';
import { TestServers } from '../testing/test-servers.ts';
import { TermWriter } from './term-writer.ts';

describeEtcd('a writer whose term is over', () => {
  let cluster: LocalCluster;
  beforeAll(async () => {
    cluster = await startLocalCluster({ runtime, members: 1 });
  });
  afterAll(() => cluster.stop());

  it('writes nothing and confirms nothing, although it knows the whole log and believes in its term', async () => {
    const options = { endpoints: cluster.endpoints, namespace: 'fence' };
    await using triad = await new TestServers(options, patientTiming).start('a');
    await triad.propose('one');
    const { term } = (await triad.decided()).consensus.status();

    const gateway = new Gateway(settingsOf(options), runtime, silentLogger);
    const keys = keysOf(options.namespace);
    let isCurrent = false;
    const feed = new LogFeed({
      gateway,
      keys,
      runtime,
      logger: silentLogger,
      onView: () => {},
      onBatch: () => {},
      onRewound: () => {},
      onSnapshot: () => Promise.reject(new Error('there is none')),
      onCurrent: (is) => {
        isCurrent = is;
      },
      onRefused: () => {},
    });
    feed.start();
    await until('it knows the log', () => isCurrent && feed.next >= 3);
    let refusals = 0;
    let isConfirmed = false;
    const writer = new TermWriter({
      gateway,
      keys,
      feed,
      runtime,
      logger: silentLogger,
      term: term - 1,
      roundMs: 1,
      onView: ({ holder }) => {
        refusals += (holder?.term ?? 0) >= term ? 1 : 0;
      },
      onSent: () => {},
      onConfirmed: () => {
        isConfirmed = true;
      },
      onRefused: () => {},
    });
    writer.read();
    writer.add({ kind: 'command', data: Buffer.from('late') });
    await until('it has tried again and again', () => refusals > 5);
    await triad.propose('two');
    writer.end();
    feed.stop();
    gateway.close();
    expect(isConfirmed).toBe(false);
    expect(triad.all[0]!.machine.list).toEqual(['one', 'two']);
  });

  it('confirms no read barrier, although all its writes are in the log', async () => {
    const namespace = 'barriers';
    const gateway = new Gateway(settingsOf({ endpoints: cluster.endpoints, namespace }), runtime, silentLogger);
    const keys = keysOf(namespace);
    const takeControl = async (): Promise<number> => {
      await transact(gateway, { compare: [], success: [remove(keys.holder)] });
      const success = [put(keys.holder, holderValue('somebody', 'life')), read(keys.holder)];
      const { reads } = await transact(gateway, { compare: [], success });
      // A term is the revision that created the key. The response has a later revision if etcd was slow and the call
      // was retried.
      return reads[0]!.found[0]!.created;
    };
    const quiet = { gateway, keys, runtime, logger: silentLogger, onRefused: () => {} };
    const feed = new LogFeed({
      ...quiet,
      onView: () => {},
      onBatch: () => {},
      onRewound: () => {},
      onSnapshot: () => Promise.reject(new Error('there is none')),
      onCurrent: () => {},
    });
    await feed.refresh();
    let refusals = 0;
    let confirmed = 0;
    const writer = new TermWriter({
      ...quiet,
      feed,
      term: await takeControl(),
      roundMs: 1,
      onSent: () => {},
      onConfirmed: (round) => {
        confirmed = round;
      },
      onView: () => {
        refusals++;
      },
    });
    // Its first entry goes into the log. With nothing left to write, a read round has a transaction of its own.
    const confirm = async (round: number): Promise<boolean> => until(`round ${round}`, () => confirmed >= round);
    await confirm(writer.read());
    await confirm(writer.read());
    await takeControl();
    refusals = 0;
    const late = writer.read();
    await until('etcd has answered', () => confirmed >= late || refusals > 0);
    writer.end();
    feed.stop();
    gateway.close();
    expect(confirmed).toBeLessThan(late);
  });
});
