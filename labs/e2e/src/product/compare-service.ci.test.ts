// Runs the built example `compare-service` against real servers.
import { createClient } from '@lic/client/node';
import { RunningProcess } from '@lic/support/lic-process';
import { inRepository } from '@lic/support/repository';
import { TriadUnderTest } from '@lic/support/triad-under-test';
import { until } from '@lic/support/waiting';
import { tls } from '@lic/transport-tcp';
import { expect, it } from 'vitest';

const callers = 20;

it('compare-service answers 20 simultaneous requests through a failover, and finishes them on SIGTERM', async () => {
  const features = [{ name: 'compare', version: '12.0', count: callers }];
  await using triad = await TriadUnderTest.startWithTls(features, ['failback=sticky']);
  const leader = await triad.healthyLeader();
  const { vendorKey } = triad;
  const servers = triad.addresses('tls');
  const env = ['PORT=0', `LIC_VENDOR_KEY=${vendorKey}`, `ACME_LICENSE_SERVERS=${servers.join()}`];
  const program = inRepository('examples/compare-service/dist/main.js');
  await using service = new RunningProcess('env', ...env, process.execPath, program);
  const url = (await service.line('http://')).replace('compare-service on ', '');
  const post = async (right: string): Promise<unknown> => {
    const body = JSON.stringify({ format: 'json', left: '{}', right, waitSeconds: 60 });
    return (await fetch(`${url}/compare`, { method: 'POST', body })).json();
  };
  const expectOwnAnswer = async (caller: number): Promise<void> =>
    expect(await post(JSON.stringify({ caller }))).toMatchObject({ patch: [{ op: 'add', value: caller }] });
  const asAllCallers = (run: (caller: number) => Promise<void>) =>
    Promise.all(Array.from({ length: callers }, (_, caller) => run(caller)));

  expect(await post('{')).toMatchObject({ code: 'BAD_DOCUMENT', side: 'right' });

  let answers = 0;
  await asAllCallers(async (caller) => {
    for (let round = 0; round < 5; round++) {
      await expectOwnAnswer(caller);
      if (++answers === callers) triad.killServer(leader);
    }
  });

  // A colleague takes all seats, so that the requests are certain to be pending at the signal.
  await using colleague = createClient({ servers, vendorKey, transports: [tls()], controlWaitMs: 60_000 });
  const allSeats = await colleague.checkout('compare', { count: callers, wait: 60_000 });
  const stopWhileTheyWait = async (): Promise<void> => {
    await until('all requests wait', async () => (await colleague.status()).pools[0]?.queued === callers);
    service.signal('SIGTERM');
    await service.line('finishing');
    await allSeats.checkin();
  };
  await Promise.all([asAllCallers(expectOwnAnswer), stopWhileTheyWait()]);
  expect(await service.ended()).toBe(0);
  await until('all seats are free', async () => (await colleague.status()).pools[0]?.inUse === 0, { boundMs: 30_000 });
});
