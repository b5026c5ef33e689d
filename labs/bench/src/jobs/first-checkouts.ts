import type { TransportFactory } from '@lic/interfaces';
import { BlackHole } from '@lic/support/black-hole';
import { quantile, shownMs } from '@lic/support/quantiles';
import { runLic } from '@lic/support/run-lic';
import type { TriadUnderTest } from '@lic/support/triad-under-test';
import { ownBuild } from '../build.ts';

/**
 * Measures the first checkout of a new client whose packets to the primary, its first address, are dropped. It runs
 * with the primary as leader, so that a standby relays, and with another leader. All settings are
 * defaults. The primary is killed in between.
 */
export async function measureFirstCheckouts(triad: TriadUnderTest, rounds: number): Promise<readonly string[]> {
  const measure = async (transport: TransportFactory): Promise<string> => {
    const tookMs: number[] = [];
    while (tookMs.length < rounds) tookMs.push(await firstCheckoutMs(triad, transport));
    return `${rounds} rounds   median ${shownMs(quantile(tookMs, 0.5))}   worst ${shownMs(Math.max(...tookMs))}`;
  };
  const relayed = await measure(await withUnreachablePrimary(triad));
  using _ = await withoutPrimary(triad);
  return [
    `unreachable  first checkout while packets to the leading primary are dropped: through a standby   ${relayed}`,
    `             the same while another server is the leader                                            ${await measure(ownBuild.tcp())}`,
  ];
}

/** Makes the primary the leader. Returns a transport that does not reach the primary. */
export async function withUnreachablePrimary(triad: TriadUnderTest, build = ownBuild): Promise<TransportFactory> {
  await triad.healthyLeader();
  await runLic(['transfer', '1', '--dir', triad.triadPath], {}, '', build.command);
  await triad.until('the primary is the leader', ({ inControl }) => inControl === 1);
  return dropping(build.tcp(), triad.addresses('tcp')[0]);
}

/** Kills the primary, and drops the packets to its address until the result is disposed. */
export async function withoutPrimary(triad: TriadUnderTest): Promise<Disposable> {
  triad.killServer(1);
  await triad.until('another server is the leader', ({ inControl }) => inControl !== null && inControl !== 1);
  return BlackHole.open(Number(new URL(triad.addresses('tcp')[0] ?? '').port));
}

/** How long the first checkout of a new client takes. */
export async function firstCheckoutMs(
  triad: TriadUnderTest,
  transport: TransportFactory,
  build = ownBuild,
): Promise<number> {
  await using client = build.createClient({
    servers: triad.addresses('tcp'),
    transports: [transport],
    vendorKey: triad.vendorKey,
    identity: { user: 'first', host: 'bench' },
  });
  const startedMs = performance.now();
  const grant = await client.checkout('compare');
  const tookMs = performance.now() - startedMs;
  await grant.checkin();
  return tookMs;
}

/**
 * A transport on which dials to one address hang, as behind a firewall that drops packets. Servers still reach it.
 */
function dropping(transport: TransportFactory, dropped: string | undefined): TransportFactory {
  return (context) => {
    const inner = transport(context);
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
