import { errorCode } from '@lic/interfaces';
import type { CapabilityProbes } from '../suite/manifest.ts';
import { accept, connect, refusal } from './pair.ts';
import type { TransportCapability, WithWorld } from './transport-world.ts';

/** Small, so that probing silence and hanging takes no time. */
const limits = { lingerMsMax: 50, pingAfterMs: 20, silenceMsMax: 60 };

/** Probes that detect each capability. */
export function transportProbes(withWorld: WithWorld): CapabilityProbes<TransportCapability> {
  return {
    canAbort: withWorld(async (world) => {
      const { dialed, accepted } = await connect(world);
      dialed.connection.abort();
      return (await world.run(accepted.ended)).kind === 'reset';
    }),
    seesOrderlyEnd: withWorld(async (world) => {
      const { dialed, accepted } = await connect(world);
      dialed.connection.close();
      return (await world.run(accepted.ended)).kind === 'orderly';
    }),
    hasPorts: withWorld(async (world) => {
      const asked = world.freeAddress();
      const { listener } = await accept(world, {}, { address: asked });
      return asked.endsWith(':0') && /:[1-9]\d*$/.test(listener.address);
    }),
    canHalfOpen: withWorld(async (world) => {
      if (world.silentAddress === undefined) return false;
      const connection = await world.run(world.dialer(limits).dial(await world.silentAddress()));
      connection.onFrame(() => {});
      const kind = await world.run(new Promise((resolve) => connection.onClose((reason) => resolve(reason.kind))));
      return kind === 'timeout';
    }),
    seesRefusal: withWorld(async (world) => {
      const { listener } = await accept(world);
      await world.run(listener.close());
      return (await world.run(refusal(world.dialer({}).dial(listener.address)))).startsWith('DIAL_REFUSED');
    }),
    canHangDial: withWorld(async (world) => {
      if (world.hangingAddress === undefined) return false;
      const dial = world.dialer({ dialMsMax: 100 }).dial(await world.hangingAddress());
      return world.run(
        dial.then(
          () => false,
          (error: unknown) => errorCode(error) === 'DIAL_TIMEOUT',
        ),
      );
    }),
    showsCertificate: withWorld(async (world) => {
      const { dialed } = await connect(world);
      return /^[0-9a-f]{64}$/.test(dialed.connection.remote.certificateSha256 ?? '');
    }),
  };
}
