import { fileOf, type Site, Violation } from './site.ts';
import type { Vendor } from './vendor.ts';

/** Each server of the granting triad pulls, and loads a renewal for the same servers. Then a clerk reads the advice. */
export async function pullOnAll(site: Site, vendor: Vendor): Promise<void> {
  const [ledger] = site.granting();
  if (ledger === undefined) return;
  const { keys } = ledger.inForce;
  let goesOn = false;
  for (const host of site.holders(ledger).filter(({ identity }) => ledger.voters.includes(identity.publicKey))) {
    const { license, next, replaced } = await vendor.pull(host, keys);
    const file = fileOf(license);
    const hasSameServers = file.keys.join() === keys.join();
    if (hasSameServers && file.endMs > ledger.inForce.endMs) site.reload(ledger, file);
    goesOn ||= next !== undefined || (hasSameServers && replaced === undefined);
  }
  site.settle();
  const toStop = await vendor.serversToStop();
  if (goesOn && ledger.voters.some((key) => toStop.includes(key)))
    throw new Violation('The office advises to stop a server whose vote the triad needs.');
}
