import { readFile, writeFile } from 'node:fs/promises';
import { VendorSeats } from '@lic/jobs/src/slurm/vendor-seats.ts';
import { slowProfile } from '@lic/support/patient-profile';
import { tcp } from '@lic/transport-tcp';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { InProcessTriad } from '../../../testing/in-process-triad.ts';

const license = { vendor: 'acme', feature: 'solver' };
const solver = {
  include: [{ user: 'ann' }],
  max: [{ user: 'ann', count: 3 }],
  reserve: [
    { user: 'ann', count: 2 },
    { host: 'n1', count: 1 },
  ],
};
/** The seats of ann on n1 if only her host counts. */
const byHost = { free: 3, allowed: Infinity, max: Infinity };

let triad: InProcessTriad;
beforeAll(async () => {
  triad = await InProcessTriad.start([{ name: 'solver', version: '1.0', count: 5 }], { profile: slowProfile });
  await writeFile(triad.folder.at('policy.yaml'), JSON.stringify({ policy: 1, features: { solver } }));
  expect(await triad.lic('policy', 'apply', triad.folder.at('policy.yaml'))).toMatchObject({ code: 0 });
});
afterAll(() => triad[Symbol.asyncDispose]());

function seatsWith(token: string | undefined): VendorSeats {
  const servers = [{ address: triad.addresses[0]!, name: '', rank: undefined, token }];
  return new VendorSeats(servers, { vendorKey: triad.vendorKey, transports: [tcp()] });
}

async function seatsOfAnn(seats: VendorSeats) {
  await seats.refresh();
  return seats.forClient(license, { user: 'ann', host: 'n1', project: undefined });
}

it("follows the rules for a user with a viewer's secret, and those for the host once it is refused", async () => {
  await triad.lic('admin', 'add', 'slurm', '-o', triad.folder.at('slurm.secret'));
  const seats = seatsWith((await readFile(triad.folder.at('slurm.secret'), 'utf8')).trim());
  await seats.checkRole();
  expect(await seatsOfAnn(seats)).toEqual({ free: 5, allowed: 3, max: 3 });

  await triad.lic('admin', 'remove', 'slurm');
  await expect(seats.checkRole()).rejects.toThrow(/the secret was rejected.*UNAUTHORIZED/);
  expect(await seatsOfAnn(seats)).toEqual(byHost);
});

it('says that it has no secret, and takes no user for excluded', async () => {
  const seats = seatsWith(undefined);
  await expect(seats.checkRole()).rejects.toThrow('no tokenFile');
  expect(await seatsOfAnn(seats)).toEqual(byHost);
});
