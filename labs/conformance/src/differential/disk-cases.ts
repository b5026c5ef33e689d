// Faults of the disk that no history has: they need a server, or real time.
import { readdirSync, statSync } from 'node:fs';
import { dayMs } from '@lic/runtime/internal/durations';
import { vendor as vendorKey } from '@lic/support/fake-server';
import { until } from '@lic/support/waiting';
import { expectError } from '../runner/expectations.ts';
import { Seat } from '../runner/product.ts';
import { compare } from '../scenarios/terms.ts';
import type { Case, Desk } from './desk.ts';
import { login } from './machine/login.ts';
import { workDirectory } from './machine/machine.ts';

const ann = login('ann');

/** A server refuses the return of a borrow, and the disk fills meanwhile. */
export const refusedReturn = (vendor: string): Case => ({
  vendor,
  logins: [ann],
  input: 'a refused return',
  async play(desk) {
    const server = await desk.serve({ features: [compare] });
    const borrow = { file: '/home/ann/a.borrow', feature: 'compare' };
    const product = await desk.open({ servers: [server.address] });
    await product.borrow({ ...borrow, forMs: dayMs });
    const { write } = server;
    const details = { reason: 'BORROW_NOT_RETURNABLE' };
    const refusal = { t: 'error', code: 'BORROW_REFUSED', message: 'No return is left.', retryable: false, details };
    server.write = (socket, text) =>
      write(socket, text.replace('"t":"returned"', JSON.stringify(refusal).slice(1, -1)));
    server.answers = async ({ t }) => {
      if (t === 'return') await desk.machine.setDisk('/home', 'full');
      return true;
    };
    await expectError(product.returnBorrow(borrow.file), 'BORROW_NOT_RETURNABLE');
    await desk.machine.setDisk('/home', 'ok');
    const channel = await desk.channel();
    const fields = { seat: channel.driver.newHandle(), vendor, vendorKeys: [vendorKey.publicKey], host: 'desk' };
    const seat = await Seat.of(channel, channel.driver.send({ do: 'openBorrow', ...fields, ...borrow }, channel.trace));
    await seat.expectKept();
    await seat.checkin();
  },
});

/** Only a trial needs its store, so no client can avoid the disk. */
async function openTrial(desk: Desk, process: number) {
  const path = `${workDirectory}/${process}.lic`;
  desk.machine.write(path, await desk.sign('TRIAL', { days: 30, count: 3 }));
  return desk.open({ servers: [path] }, process);
}

/** Three programs start simultaneously on a disk that takes 7 s for each sync. */
export const slowDisk = (vendor: string): Case => ({
  vendor,
  logins: [ann, ann, ann],
  input: 'a slow disk',
  async play(desk) {
    const products = await Promise.all([0, 1, 2].map((process) => openTrial(desk, process)));
    desk.machine.delaySyncs(7);
    for (const seat of await Promise.all(products.map((product) => product.checkout('cad')))) await seat.expectKept();
    for (const process of products.keys()) await desk.processes.kill(process);
  },
});

/** A program is stopped while it syncs its draft. */
export const stoppedWriter = (vendor: string): Case => ({
  vendor,
  logins: [ann, ann],
  input: 'a stopped writer',
  async play(desk) {
    const directory = `/home/ann/.local/state/${vendor}/license-store`;
    const [first, second, { driver }] = [await openTrial(desk, 0), await openTrial(desk, 1), await desk.channel(0)];
    desk.machine.delaySyncs(7);
    const overtake = async (): Promise<void> => {
      await until('a written draft', () => readdirSync(directory).some((one) => statSync(`${directory}/${one}`).size));
      await driver.pause();
      desk.machine.delaySyncs(0);
      await second.checkout('cad', { count: 2 });
      driver.resume();
    };
    await Promise.all([first.checkout('cad'), overtake()]);
    await expectError(first.checkout('cad'), 'NO_SEATS');
  },
});
