import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runtime } from '@lic/runtime';
import { realTransportWorld, testTransport } from '@lic/testkit';
import { describe, it } from 'vitest';
import { unix } from './unix.ts';

testTransport(
  { describe, it },
  {
    name: 'unix',
    capabilities: {
      canAbort: true,
      seesOrderlyEnd: true,
      // An address is a path.
      hasPorts: false,
      // Both ends are on one machine, so no end goes unnoticed, and a dial is answered at once.
      canHalfOpen: false,
      seesRefusal: true,
      canHangDial: false,
      showsCertificate: false,
      // The world can split and cut the stream of a socket.
      canInjectFaults: true,
      keepsProcessAlive: true,
    },
    async makeWorld() {
      const directory = await mkdtemp(join(tmpdir(), 'lic-unix-'));
      let sockets = 0;
      return realTransportWorld({
        runtime,
        freeAddress: () => `unix://${directory}/${++sockets}.sock`,
        make: (limits) => unix(limits),
        dispose: () => rm(directory, { recursive: true }),
      });
    },
  },
);
