import { expect, it } from 'vitest';
import { hostingLimits } from './hosting-limits.ts';
import { accessIdOf, HostingWorld, helloOf, labelOf } from './testing/hosting-world.ts';

const id = accessIdOf(1);

it('gives every stranger the refusal of a replaced key, and reads nothing for them', async () => {
  const world = await HostingWorld.start();
  const hellos = [
    { ...helloOf(id), access: undefined },
    { ...helloOf(id), access: { id, proof: '' } },
    { ...helloOf(id), access: { id, proof: helloOf(accessIdOf(2)).access.proof } },
    { ...helloOf(id), padding: 'x'.repeat(hostingLimits.helloCharsMax) },
    helloOf(id, { secret: 'guessed' }),
    helloOf(id, { nonce: 'o'.repeat(43) }),
    helloOf(id, { certificateSha256: 'd'.repeat(64) }),
    helloOf('../other'),
    { t: 'status', id: 1 },
  ];
  const strangers = [await world.dial(), await world.dial('{'), await world.dial(new Uint8Array(3))];
  for (const hello of hellos) strangers.push(await world.dial(JSON.stringify(hello)));
  await world.pass(hostingLimits.helloMsMax + 2_000);
  expect([world.touched, world.pulls, world.hosting.customersInMemory]).toEqual([[], [], 0]);

  const replaced = await world.connect(1, 2);
  expect(replaced.outcome).toBe('ACCESS_REFUSED');
  for (const stranger of strangers) expect(stranger).toMatchObject({ frames: replaced.frames, isClosed: true });
  expect(world.starts).toBe(0);
});

it("refuses a TLS name that is another customer's as it refuses a stranger, and reads nothing", async () => {
  const world = await HostingWorld.start();
  const stranger = await world.dial('{');
  for (const name of [`${labelOf(2)}.seats.example.com`, 'ABCDEFGHIJ0123456789.example.com', labelOf(2)]) {
    world.tlsName = name;
    const caller = await world.connect(1);
    expect(caller.outcome).toBe('ACCESS_REFUSED');
    expect(caller.frames).toEqual(stranger.frames);
  }
  expect([world.touched, world.pulls]).toEqual([[], []]);
});

it.each([undefined, 'seats.example.com', `${labelOf(1)}.seats.example.com`, `${labelOf(2)}0.example.com`])(
  'serves a client whose TLS name is %s',
  async (name) => {
    const world = await HostingWorld.start();
    world.tlsName = name;
    expect((await world.connect(1)).outcome).toBe('served');
  },
);

it('refuses a connection without TLS', async () => {
  const world = await HostingWorld.start();
  world.hasTls = false;
  const caller = await world.dial(JSON.stringify(helloOf(id, { certificateSha256: '' })));
  await world.pass(100);
  expect(caller.outcome).toBe('ACCESS_REFUSED');
});

it('keeps the frames of a proved client in order while its server wakes, up to a limit', async () => {
  const world = await HostingWorld.start();
  const hello = JSON.stringify(helloOf(id));
  const caller = await world.dial(hello);
  caller.connection.send('early');
  const flooder = await world.dial(hello);
  flooder.connection.send('x'.repeat(hostingLimits.heldCharsMax));
  await world.pass(100);
  caller.connection.send('late');
  await world.pass(100);
  expect(caller.frames).toEqual([hello, 'early', 'late']);
  expect(flooder).toMatchObject({ frames: [], isClosed: true });
});
