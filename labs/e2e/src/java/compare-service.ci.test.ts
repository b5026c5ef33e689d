// @module-tag long
// Runs the Java example `CompareService` against real servers.
import { writeFileSync } from 'node:fs';
import { createClient } from '@lic/client/node';
import { buildJavaProgram, missingForJava, shortRun } from '@lic/support/java-build';
import { RunningProcess } from '@lic/support/lic-process';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { TriadUnderTest } from '@lic/support/triad-under-test';
import { until } from '@lic/support/waiting';
import { tls } from '@lic/transport-tcp';
import { expect, it } from 'vitest';

const callers = 20;
const seats = 4;
const logging = `
handlers = java.util.logging.ConsoleHandler
java.util.logging.ConsoleHandler.level = ALL
java.util.logging.SimpleFormatter.format = %3$s %4$s %5$s%n
lic.client.level = FINE`;

it('the Java service answers through a failover, logs it, and finishes its requests on SIGTERM', {
  timeout: 300_000,
}, async ({ skip }) => {
  skip(missingForJava() !== '', missingForJava());
  const [java = '', ...program] = await buildJavaProgram('clients/java/examples/CompareService.java');
  await using directory = await TemporaryDirectory.make();
  writeFileSync(directory.at('logging.properties'), logging);
  const features = [{ name: 'compare', version: '12.0', count: seats }];
  await using triad = await TriadUnderTest.startWithTls(features, ['failback=sticky']);
  const leader = await triad.healthyLeader();
  const { vendorKey } = triad;
  const servers = triad.addresses('tls');
  const env = [`LIC_VENDOR_KEY=${vendorKey}`, `ACME_LICENSE_SERVERS=${servers.join()}`];
  const properties = ['-Duser.language=en', `-Djava.util.logging.config.file=${directory.at('logging.properties')}`];
  await using service = new RunningProcess('env', ...env, java, ...shortRun, ...properties, ...program, '0');
  const url = (await service.line('http://')).replace('compare-service on ', '');
  const post = async (body: string): Promise<string> => {
    const response = await fetch(`${url}/compare`, { method: 'POST', body });
    return `${response.status} ${await response.text()}`;
  };
  // The service gives a result only if it held the seat at each step of the comparison.
  const expectOwnAnswer = async (caller: number): Promise<void> =>
    expect(await post(`left=kitten&right=sitting${'s'.repeat(caller)}`)).toBe(`200 ${3 + caller}\n`);
  const asAllCallers = (run: (caller: number) => Promise<void>) =>
    Promise.all(Array.from({ length: callers }, (_, caller) => run(caller)));

  expect(await post('left=%&right=')).toMatch(/^400 /);
  await until('the service is ready', async () => (await fetch(`${url}/ready`)).ok, { boundMs: 60_000 });

  let answers = 0;
  await asAllCallers(async (caller) => {
    for (let round = 0; round < 3; round++) {
      await expectOwnAnswer(caller);
      if (++answers === callers) triad.killServer(leader);
    }
  });
  await service.line('lic.client FINE connected');
  await service.line('lic.client FINE connection failed');
  await service.line('lic.client INFO lost the connection to the license server');
  await service.line('lic.client INFO reconnected to a license server');

  // A colleague takes all seats, so that the requests are certain to be pending at the signal.
  await using colleague = createClient({ servers, vendorKey, transports: [tls()], controlWaitMs: 60_000 });
  const allSeats = await colleague.checkout('compare', { count: seats, wait: 60_000 });
  const stopWhileTheyWait = async (): Promise<void> => {
    await until('all requests wait', async () => (await colleague.status()).pools[0]?.queued === callers);
    service.signal('SIGTERM');
    await service.line('finishing');
    expect(await post('left=too&right=late')).toBe('503 The service is busy or shutting down.\n');
    await allSeats.checkin();
  };
  await Promise.all([asAllCallers(expectOwnAnswer), stopWhileTheyWait()]);
  expect(await service.ended()).toBe(143);
  await until('all seats are free', async () => (await colleague.status()).pools[0]?.inUse === 0, { boundMs: 30_000 });
});
