import { createClient } from '@lic/client';
import type { TransportFactory } from '@lic/interfaces';
import { tcp } from '@lic/transport-tcp';
import { BlackHole } from '../../e2e/black-hole.ts';
import { runLic } from '../../e2e/run-lic.ts';
import type { TriadUnderTest } from '../../e2e/triad-under-test.ts';
import { until } from '../../e2e/waiting.ts';
import { quantile, shownMs } from '../quantiles.ts';

/**
 * Measures the first checkout of a new client whose packets to the primary, its first address, are dropped. It runs
 * with the primary in control, so that a stand-by relays, and with another server in control. All settings are
 * defaults. The primary is killed in between.
 */
export async function measureFirstCheckouts(triad: TriadUnderTest, rounds: number): Promise<readonly string[]> {
  const [primary = ''] = triad.addresses('tcp');
  const isInControl = (isPrimary: boolean) => async () => {
    const { inControl } = await triad.status();
    return inControl !== null && (inControl === 1) === isPrimary ? true : undefined;
  };
  await until('all are in sync', async () => ((await triad.status()).degraded ? undefined : true));
  await runLic(['transfer', '1', '--dir', triad.triadPath]);
  await until('the primary is in control', isInControl(true));
  const relayed = await measure(triad, rounds, dropping(primary));

  triad.killServer(1);
  await until('another server is in control', isInControl(false));
  using _ = await BlackHole.open(Number(new URL(primary).port));
  return [
    `unreachable  first checkout while packets to the primary, in control, are dropped: through a stand-by   ${relayed}`,
    `             the same while another server is in control                                            ${await measure(triad, rounds, tcp())}`,
  ];
}

async function measure(triad: TriadUnderTest, rounds: number, transport: TransportFactory): Promise<string> {
  const tookMs: number[] = [];
  for (let round = 0; round < rounds; round++) {
    await using client = createClient({
      servers: triad.addresses('tcp'),
      transports: [transport],
      vendorKey: triad.vendorKey,
      identity: { user: `first-${round}`, host: 'bench' },
    });
    const startedMs = performance.now();
    const grant = await client.checkout('compare');
    tookMs.push(performance.now() - startedMs);
    await grant.checkin();
  }
  return `${rounds} rounds   median ${shownMs(quantile(tookMs, 0.5))}   worst ${shownMs(Math.max(...tookMs))}`;
}

/**
 * A TCP transport on which dials to one address hang, as behind a firewall that drops packets. Servers still reach it.
 */
function dropping(dropped: string): TransportFactory {
  return (context) => {
    const inner = tcp()(context);
    return {
      ...inner,
      dial: (address, options) =>
        address === dropped
          ? new Promise((_, reject) => {
              options?.signal?.addEventListener('abort', () => reject(options.signal?.reason as Error));
            })
          : inner.dial(address, options),
    };
  };
}
