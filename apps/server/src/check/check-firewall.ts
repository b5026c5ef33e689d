import { hasHostAndPort, hostIn, isDialable, portIn } from '@lic/common/src/config/address.ts';
import { asInvoker } from '@lic/common/src/system/as-owner.ts';
import { services } from '@lic/common/src/system/services/this-system.ts';
import { isLoopback } from '@lic/runtime/internal/addresses';
import { type Finding, warning } from './finding.ts';

/**
 * Warns if this machine's firewall blocks the addresses that its server listens on. No probe would show that, because
 * a machine's connections to itself pass the firewall.
 */
export async function checkFirewall(listen: readonly string[]): Promise<readonly Finding[]> {
  const exposed = listen.filter((one) => hasHostAndPort(one) && isDialable(one) && !isLoopback(hostIn(one)));
  const advice = await asInvoker(async () => services.firewallAdvice([...new Set(exposed.map(portIn))]));
  return advice === undefined ? [] : [warning('listen', advice)];
}
